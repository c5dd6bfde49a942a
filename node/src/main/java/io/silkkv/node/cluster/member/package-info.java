/**
 * Which replicas are where, and who leads. The shard map says what is wanted; these parts make it
 * so, each at its place:
 *
 * <pre>
 * every node        ReplicaKeeper  opens and removes this node's replicas as the map says
 *                   Joiner         tells the cluster that this node is there
 * leader of a group GroupChanger   makes its voters follow the map
 *                   ShardSetChanger  splits, merges and hands over shards as the map says
 * leader of the     Coordinator    takes note of finished changes, routes to new shards, empties
 * meta shard                       nodes that are drained, spreads leaderships
 * </pre>
 *
 * <p>None keeps a state of its own: whatever process ends in the middle, the next one goes on from
 * the map.
 */
@NullMarked
package io.silkkv.node.cluster.member;

import org.jspecify.annotations.NullMarked;
