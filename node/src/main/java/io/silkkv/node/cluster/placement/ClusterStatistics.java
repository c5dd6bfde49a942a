package io.silkkv.node.cluster.placement;

import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.placement.ShardStatistics;
import io.silkkv.v1.GetFiguresResponse;
import io.silkkv.v1.ReplicaFigures;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The last statistics of the nodes that answer, joined by shard. Immutable. */
final class ClusterStatistics {
  private final Map<String, GetFiguresResponse> byNode;

  /** By shard id, then by node id; only what was measured for the map's ranges. */
  private final Map<Long, Map<String, ReplicaFigures>> byShard = new HashMap<>();

  ClusterStatistics(ShardMap map, Map<String, GetFiguresResponse> byNode) {
    this.byNode = Collections.unmodifiableMap(new TreeMap<>(byNode));
    byNode.forEach((nodeId, statistics) -> {
      for (ReplicaFigures replica : statistics.getReplicasList()) {
        Shard shard = map.byId(replica.getShardId());
        if (shard != null && shard.epoch().rangeVersion() == replica.getRangeVersion()) {
          byShard.computeIfAbsent(shard.shardId(), id -> new HashMap<>()).put(nodeId, replica);
        }
      }
    });
  }

  Map<String, GetFiguresResponse> byNode() {
    return byNode;
  }

  /**
   * The zone that a node is configured with, or else the one in the map: a single node without a
   * zone would stop the spreading of all replicas.
   */
  String zone(NodeInfo node) {
    GetFiguresResponse statistics = byNode.get(node.nodeId());
    return statistics == null || statistics.getZone().isEmpty()
        ? node.zone()
        : statistics.getZone();
  }

  List<ReplicaFigures> replicas(long shardId) {
    return new ArrayList<>(byShard.getOrDefault(shardId, Map.of()).values());
  }

  /** What the planner needs, of each shard that a leader has measured. */
  Map<Long, ShardStatistics> shards() {
    Map<Long, ShardStatistics> shards = new HashMap<>();
    for (long shardId : byShard.keySet()) {
      ShardStatistics statistics = shard(replicas(shardId));
      if (statistics != null) {
        shards.put(shardId, statistics);
      }
    }
    return shards;
  }

  private static @Nullable ShardStatistics shard(List<ReplicaFigures> replicas) {
    ReplicaFigures leader =
        replicas.stream().filter(ReplicaFigures::hasBytes).findFirst().orElse(null);
    if (leader == null) {
      return null;
    }
    return new ShardStatistics(
        leader.getRangeVersion(),
        leader.getBytes(),
        replicas.stream().mapToDouble(ClusterStatistics::load).sum(),
        leader.getKeysBySizeList(),
        Collections.max(replicas, Comparator.comparingDouble(ClusterStatistics::load))
            .getKeysByLoadList());
  }

  private static double load(ReplicaFigures replica) {
    return replica.getReadsPerSecond() + replica.getWritesPerSecond();
  }
}
