/**
 * What this node knows about the shards: the current shard map and how it is created and refreshed,
 * the leaders that it assumes, and the replicas that live here.
 */
@NullMarked
package io.silkkv.node.cluster.map;

import org.jspecify.annotations.NullMarked;
