/**
 * Leadership transfers: which node should lead next, and the eviction of leaders from a slow node.
 */
@NullMarked
package io.silkkv.node.cluster.leader;

import org.jspecify.annotations.NullMarked;
