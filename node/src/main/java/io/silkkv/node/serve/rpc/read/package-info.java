/** Gets, batch gets and scans, at the leader or at another replica. */
@NullMarked
package io.silkkv.node.serve.rpc.read;

import org.jspecify.annotations.NullMarked;
