/** Where a call waits on its own node: for a worker, or for the locks of transactions. */
@NullMarked
package io.silkkv.node.serve.rpc.wait;

import org.jspecify.annotations.NullMarked;
