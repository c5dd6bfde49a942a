/** Gets, batch gets and scans, at the leader or at another replica. */
@NullMarked
package io.silkkv.node.rpc.read;

import org.jspecify.annotations.NullMarked;
