package io.silkkv.node.cluster.member;

import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import java.util.List;

/** Gives the replicas of a group first memtables of different sizes, so that they flush apart. */
public final class FlushStagger {
  private FlushStagger() {}

  /** The argument of {@link io.silkkv.engine.EngineResources#staggerFlushes} for a node. */
  public static double share(ShardMap map, String peerId) {
    List<String> neighbours =
        map.groups().stream()
            .filter(group -> group.number() != ShardMap.META_SHARD_ID)
            .filter(group -> group.replicaOf(peerId) != null)
            .flatMap(group -> group.replicas().stream().map(ReplicaRef::nodeId))
            .distinct()
            .sorted()
            .map(nodeId -> map.node(nodeId).peerId())
            .toList();
    int rank = neighbours.indexOf(peerId);
    return rank < 0 ? 1 : 1 - (double) rank / neighbours.size();
  }
}
