package io.silkkv.router;

import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * The replicas and shard boundaries that an operator has chosen. Automatic placement leaves them
 * alone until they are released.
 *
 * @param replicas shards whose replicas an operator has changed
 * @param cuts shards that start where an operator has split
 */
public record ManualPlacements(Set<Long> replicas, Set<Long> cuts) {
  static final ManualPlacements NONE = new ManualPlacements(Set.of(), Set.of());

  /** Copies the sets. */
  public ManualPlacements {
    replicas = Set.copyOf(replicas);
    cuts = Set.copyOf(cuts);
  }

  /**
   * The placements of a map that no planner has touched: its boundaries and extra replicas count as
   * manual.
   */
  static ManualPlacements inherited(ShardIndex shards) {
    Set<Long> replicas = new HashSet<>();
    Set<Long> cuts = new HashSet<>();
    for (Shard shard : shards.all()) {
      if (shard.staying().size() > ShardMap.REPLICAS) {
        replicas.add(shard.shardId());
      }
      if (!shard.start().isEmpty()) {
        cuts.add(shard.shardId());
      }
    }
    return new ManualPlacements(replicas, cuts);
  }

  /** Marks a shard's replicas as manual, as they are or are about to be. */
  static ShardMap keepReplicas(ShardMap map, long shardId) {
    if (map.held(shardId)) {
      return map;
    }
    MapEditor next = new MapEditor(map);
    next.held.add(shardId);
    return next.finish();
  }

  /** Marks the boundary at a shard's start as manual. Its split may still be pending. */
  static ShardMap keepCut(ShardMap map, long shardId) {
    if (map.keepsCut(shardId)) {
      return map;
    }
    MapEditor next = new MapEditor(map);
    next.keptCuts.add(shardId);
    return next.finish();
  }

  /**
   * Leaves a shard's replicas, its group and its start key to automatic placement.
   *
   * @return the same map when none of them is held
   * @throws IllegalArgumentException when there is no such shard
   */
  public static ShardMap release(ShardMap map, long shardId) {
    Require.shard(map, shardId);
    if (!map.held(shardId) && !map.keepsCut(shardId) && !map.pinned(shardId)) {
      return map;
    }
    MapEditor next = new MapEditor(map);
    next.release(shardId);
    return next.finish();
  }

  /** As {@link #release}, for all shards. */
  public static ShardMap releaseAll(ShardMap map) {
    if (map.grouping().holds().equals(NONE) && map.grouping().pinned().isEmpty()) {
      return map;
    }
    MapEditor next = new MapEditor(map);
    next.held.clear();
    next.keptCuts.clear();
    next.pinned.clear();
    return next.finish();
  }

  io.silkkv.v1.Holds toProto() {
    return io.silkkv.v1.Holds.newBuilder()
        .addAllReplicasOf(new TreeSet<>(replicas))
        .addAllCutsBefore(new TreeSet<>(cuts))
        .build();
  }

  static ManualPlacements fromProto(io.silkkv.v1.Holds message) {
    return new ManualPlacements(
        Set.copyOf(message.getReplicasOfList()), Set.copyOf(message.getCutsBeforeList()));
  }
}
