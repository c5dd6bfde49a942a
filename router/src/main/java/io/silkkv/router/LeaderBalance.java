package io.silkkv.router;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses leadership transfers, so that all nodes lead about equally many groups. One move at a
 * time, and only when it makes the difference between two nodes smaller: a cluster whose groups do
 * not divide evenly is left alone, so nothing moves back and forth.
 */
public final class LeaderBalance {
  /** The leadership of a shard's group should move. */
  public record Move(long shardId, String fromNode, String toNode) {}

  private LeaderBalance() {}

  /**
   * The next move; null when there is none.
   *
   * @param leaders node that leads each shard; only a group's first shard is looked up, and is
   *     missing when the group has no known leader
   * @param able nodes that may lead: they answer, have caught up, and are not damaged
   */
  public static @Nullable Move next(ShardMap map, Map<Long, String> leaders, Set<String> able) {
    Map<String, Integer> loads = new HashMap<>();
    List<Shard> firsts =
        map.groups().stream()
            .flatMap(group -> map.shardsOf(group.number()).stream().limit(1))
            .toList();
    for (Shard shard : firsts) {
      String leader = leaders.get(shard.shardId());
      if (leader != null) {
        loads.merge(leader, weight(shard), Integer::sum);
      }
    }
    Move best = null;
    int bestGain = 0;
    for (Shard shard : firsts) {
      Group group = map.groupOf(shard);
      String from = leaders.get(shard.shardId());
      if (from == null) {
        continue;
      }
      boolean mustLeave = isDraining(map, from);
      if (weight(shard) == 0 && !mustLeave) {
        continue;
      }
      // Raft refuses a transfer while a learner catches up; one that is down must not pin the
      // leadership.
      boolean catchesUp = group.learners().stream().anyMatch(r -> able.contains(r.nodeId()));
      if (group.changing() && (catchesUp || !mustLeave)) {
        continue;
      }
      for (ReplicaRef replica : group.replicas()) {
        String to = replica.nodeId();
        if (to.equals(from)
            || replica.role() != ReplicaRef.Role.VOTER
            || !able.contains(to)
            || isDraining(map, to)) {
          continue;
        }
        int difference = loads.getOrDefault(from, 0) - loads.getOrDefault(to, 0) - weight(shard);
        int gain = mustLeave ? 1_000_000 + difference : difference;
        if (gain > bestGain) {
          best = new Move(shard.shardId(), from, to);
          bestGain = gain;
        }
      }
    }
    return best;
  }

  /** The meta group is nearly idle, so no election is held for the sake of its load. */
  private static int weight(Shard shard) {
    return shard.shardId() == ShardMap.META_SHARD_ID ? 0 : 1;
  }

  private static boolean isDraining(ShardMap map, String nodeId) {
    NodeInfo node = map.findNode(nodeId);
    return node != null && node.draining();
  }
}
