package io.silkkv.node.serve.rpc.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.raftsm.read.FollowerReadStatistics;
import java.util.HashMap;
import java.util.Map;

/**
 * Sums of follower reads that do not fall when a replica leaves: counters need that. Thread-safe.
 */
public final class FollowerReadTotals {
  private final ReplicaDirectory replicas;

  @GuardedBy("this")
  private Map<Long, FollowerReadStatistics> last = Map.of();

  @GuardedBy("this")
  private FollowerReadStatistics gone = FollowerReadStatistics.NONE;

  public FollowerReadTotals(ReplicaDirectory replicas) {
    this.replicas = replicas;
  }

  public synchronized FollowerReadStatistics get() {
    Map<Long, FollowerReadStatistics> now = new HashMap<>();
    replicas
        .replicas()
        .forEach(replica -> now.put(replica.shardId(), replica.reads().statistics()));
    for (var before : last.entrySet()) {
      if (!now.containsKey(before.getKey())) {
        gone = gone.plus(before.getValue());
      }
    }
    last = now;
    return now.values().stream().reduce(gone, FollowerReadStatistics::plus);
  }
}
