package io.silkkv.router;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Where leaderships should move so that all nodes lead about equally many shards. One move at a
 * time, and only when it makes the difference between two nodes smaller by two: a cluster whose
 * shards do not divide evenly is left alone, so nothing moves back and forth.
 */
public final class LeaderBalance {
  /** A leadership that should move. */
  public record Move(long shardId, String fromNode, String toNode) {}

  private LeaderBalance() {}

  /**
   * The next move; null when there is none.
   *
   * @param leaders node that leads each shard; shards without a known leader are missing
   * @param able nodes that may lead: they answer, have caught up, and are not damaged
   * @param leaving nodes that should not lead, besides those that are emptied
   */
  public static @Nullable Move next(
      ShardMap map, Map<Long, String> leaders, Set<String> able, Set<String> leaving) {
    Map<String, Integer> counts = new HashMap<>();
    for (NodeInfo node : map.nodes()) {
      counts.put(node.nodeId(), 0);
    }
    leaders.values().forEach(node -> counts.merge(node, 1, Integer::sum));
    Move best = null;
    int bestGain = 0;
    for (Shard shard : map.all()) {
      String from = leaders.get(shard.shardId());
      if (from == null) {
        continue;
      }
      boolean mustLeave = isDraining(map, from) || leaving.contains(from);
      // Raft refuses a transfer while a learner catches up; one that is down must not pin the lead.
      boolean catchesUp = shard.learners().stream().anyMatch(r -> able.contains(r.nodeId()));
      if (shard.changing() && (catchesUp || !mustLeave)) {
        continue;
      }
      for (ReplicaRef replica : shard.replicas()) {
        String to = replica.nodeId();
        if (to.equals(from)
            || replica.role() != ReplicaRef.Role.VOTER
            || !able.contains(to)
            || leaving.contains(to)
            || isDraining(map, to)) {
          continue;
        }
        int difference = counts.getOrDefault(from, 0) - counts.getOrDefault(to, 0);
        int gain = mustLeave ? 1_000_000 + difference : difference;
        if (gain >= 2 && gain > bestGain) {
          best = new Move(shard.shardId(), from, to);
          bestGain = gain;
        }
      }
    }
    return best;
  }

  private static boolean isDraining(ShardMap map, String nodeId) {
    NodeInfo node = map.findNode(nodeId);
    return node != null && node.draining();
  }
}
