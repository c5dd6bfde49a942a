package io.silkkv.ops.chaos.run;

import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * How far the replicas of all shards are, in one sample.
 *
 * @param shards by shard id, then by node id
 */
record ReplicaPositions(Map<Long, Map<String, Standing>> shards) {
  /**
   * One replica.
   *
   * @param applied position of the last entry that it applied, by the shard's clock
   * @param sequence of the last mutation in its engine
   */
  record Standing(long applied, long sequence) {}

  static final ReplicaPositions NONE = new ReplicaPositions(Map.of());

  static ReplicaPositions of(Map<String, NodeStatus> nodes) {
    Map<Long, Map<String, Standing>> shards = new TreeMap<>();
    nodes.forEach((node, status) -> {
      for (ReplicaStatus replica : status.getReplicasList()) {
        shards
            .computeIfAbsent(replica.getShardId(), shard -> new TreeMap<>())
            .put(node, new Standing(replica.getShardAppliedIndex(), replica.getSequence()));
      }
    });
    return new ReplicaPositions(shards);
  }

  /** Shards whose replicas are not equally far. */
  List<String> apart() {
    List<String> apart = new ArrayList<>();
    shards.forEach((shard, replicas) -> {
      if (replicas.values().stream().distinct().count() > 1) {
        apart.add("shard " + shard + ": " + replicas);
      }
    });
    return apart;
  }

  /**
   * Shards whose replicas have applied the same entries and differ: no waiting makes them equal.
   *
   * @param before an earlier sample; a replica's two numbers are not read at the same moment, so
   *     only what stands still counts
   */
  List<String> diverged(ReplicaPositions before) {
    List<String> diverged = new ArrayList<>();
    shards.forEach((shard, replicas) -> {
      boolean stands = replicas.equals(before.shards.get(shard));
      boolean sameEntries =
          replicas.values().stream().map(Standing::applied).distinct().count() == 1;
      boolean same = replicas.values().stream().distinct().count() == 1;
      if (stands && sameEntries && !same) {
        diverged.add("shard " + shard + ": " + replicas);
      }
    });
    return diverged;
  }
}
