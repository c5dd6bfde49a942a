package io.silkkv.node.rpc.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.raftsm.read.ReadFigures;
import java.util.HashMap;
import java.util.Map;

/**
 * Sums of follower reads that do not fall when a replica leaves: counters need that. Thread-safe.
 */
public final class FollowerReadTotals {
  private final ReplicaDirectory replicas;

  @GuardedBy("this")
  private Map<Long, ReadFigures> last = Map.of();

  @GuardedBy("this")
  private ReadFigures gone = ReadFigures.NONE;

  public FollowerReadTotals(ReplicaDirectory replicas) {
    this.replicas = replicas;
  }

  public synchronized ReadFigures get() {
    Map<Long, ReadFigures> now = new HashMap<>();
    replicas.replicas().forEach(replica -> now.put(replica.shardId(), replica.reads().figures()));
    for (var before : last.entrySet()) {
      if (!now.containsKey(before.getKey())) {
        gone = gone.plus(before.getValue());
      }
    }
    last = now;
    return now.values().stream().reduce(gone, ReadFigures::plus);
  }
}
