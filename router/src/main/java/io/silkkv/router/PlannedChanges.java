package io.silkkv.router;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * Changes of a map as automatic placement makes them. Unlike an operator's, they leave no {@link
 * ManualPlacements}, and the caller has checked that they are possible.
 */
public final class PlannedChanges {
  /** The part of a shard's message that is neither keys nor replicas, about. */
  private static final int SHARD_BYTES = 36;

  private static final int REPLICA_BYTES = 6;

  private PlannedChanges() {}

  /** Splits a shard that is at rest; see {@link #fill} for the limit. */
  public static ShardMap split(ShardMap map, long shardId, ByteString at) {
    MapEditor next = new MapEditor(map);
    next.split(shardId, at);
    return next.finish();
  }

  /** Moves one replica of a shard that is at rest. */
  public static ShardMap moveShard(ShardMap map, long shardId, String from, String to) {
    MapEditor next = new MapEditor(map);
    next.replicaChanges.put(shardId, new ReplicaChange(shardId, to, from));
    return next.finish();
  }

  /**
   * Moves one replica of a whole group that is neither changing nor {@link #isBusy}.
   *
   * @param from empty to add a replica
   * @param to empty to remove one
   */
  public static ShardMap moveGroup(ShardMap map, Group group, String from, String to) {
    return Membership.replaceInGroup(map, map.shardsOf(group.number()).get(0), from, to);
  }

  /** Records the zone of a node. */
  public static ShardMap zone(ShardMap map, String nodeId, String zone) {

    NodeInfo node = map.node(nodeId);
    MapEditor next = new MapEditor(map);
    next.nodes.set(next.nodes.indexOf(node), node.withZone(zone));
    return next.finish();
  }

  /** Whether an operation on one of its shards has to end before a group's replicas can change. */
  public static boolean isBusy(ShardMap map, Group group) {
    return map.isTied(group.number())
        || map.splitting().stream().anyMatch(shard -> shard.groupNumber() == group.number())
        || waiting(map).stream().anyMatch(shard -> shard.groupNumber() == group.number());
  }

  /** Whether the replicas of a shard are changing though no operator has asked for it. */
  public static boolean isChanging(ShardMap map, Shard shard) {
    return shard.changing()
        && !map.held(shard.shardId())
        && shard.replicas().stream().noneMatch(replica -> map.node(replica.nodeId()).draining());
  }

  /** The shards that show a change of their replicas which their group has not begun. */
  public static List<Shard> waiting(ShardMap map) {
    return map.grouping().replicaChanges().stream()
        .map(change -> Require.shard(map, change.shardId()))
        .toList();
  }

  /** Whether the limit on groups allows those that further moves of single shards need. */
  public static boolean canAddGroups(ShardMap map) {
    return map.groups().size() + MapEditor.MAX_CONCURRENT_CHANGES <= map.groupLimit();
  }

  /**
   * How full the map is once its splits are done, by shards or by bytes; at 1 it takes no more.
   *
   * @param maxShards {@link ShardMap#MAX_SHARDS} for a map that is stored
   */
  public static double fill(ShardMap map, int maxShards) {
    long bytes = 0;
    for (Shard shard : map.shards()) {
      bytes += SHARD_BYTES + 2L * shard.start().size();
      for (ReplicaRef replica : shard.replicas()) {
        bytes += REPLICA_BYTES + replica.nodeId().length() + replica.peerId().length();
      }
    }
    double shards = map.shards().size() + map.splitting().size();
    double bytesPerShard = (double) ShardMap.MAX_BYTES / ShardMap.MAX_SHARDS;
    return Math.max(shards, bytes / bytesPerShard) / maxShards;
  }
}
