package io.silkkv.ops.admin;

import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The shard map with the leaders, as the nodes report them.
 *
 * @param leaders node id by shard id; shards without a known leader are missing
 * @param silent the ids of the nodes that have not answered
 */
public record ClusterMap(ShardMap shards, Map<Long, String> leaders, Set<String> silent) {
  public ClusterMap {
    leaders = Map.copyOf(leaders);
    silent = Set.copyOf(silent);
  }

  /** With the answers of all nodes. */
  public ClusterMap(ShardMap shards, Map<Long, String> leaders) {
    this(shards, leaders, Set.of());
  }

  /**
   * A clause for a shard without a known leader. Only one of its replicas can say that it has none.
   */
  public String whyNoLeader(long shardId) {
    String name = shardId == ShardMap.META_SHARD_ID ? "the meta shard" : "shard " + shardId;
    List<ReplicaRef> replicas = Objects.requireNonNull(shards.byId(shardId)).replicas();
    if (!replicas.stream().map(ReplicaRef::nodeId).allMatch(silent::contains)) {
      return name + " has no leader now";
    }
    return replicas.stream()
        .map(replica -> replica.nodeId() + " at " + shards.node(replica.nodeId()).address())
        .collect(
            Collectors.joining(", ", "no replica of " + name + " can be reached from here (", ")"));
  }
}
