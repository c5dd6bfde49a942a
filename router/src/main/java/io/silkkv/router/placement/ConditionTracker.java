package io.silkkv.router.placement;

import io.silkkv.router.ShardMap;
import io.silkkv.router.placement.PlannerState.Condition;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks for how long conditions have held, and so builds the next {@link PlannerState}. A
 * condition that a round does not name is over. Not thread-safe.
 */
final class ConditionTracker {
  private final PlannerState before;
  private final long now;
  private final Map<Condition, Long> since = new HashMap<>();
  private final Map<Long, Long> movedAt;
  private final Map<String, Integer> processors;
  private final Map<Long, String> leaders = new HashMap<>();
  private final Map<Long, String> askedToYield = new HashMap<>();

  ConditionTracker(
      PlannerState before, ShardMap map, PlacementStatistics statistics, Duration rest) {
    this.before = before;
    this.now = statistics.nanoTime();
    movedAt = new HashMap<>(before.movedAt);
    movedAt.values().removeIf(time -> now - time >= rest.toNanos());
    processors = new HashMap<>(before.processors);
    statistics.nodes().forEach((nodeId, node) -> processors.put(nodeId, node.processors()));
    processors.keySet().removeIf(nodeId -> map.findNode(nodeId) == null);
    statistics.groups().forEach((number, group) -> leaders.put(number, group.leader()));
  }

  /** Records that a condition holds, and returns for how long it has. */
  Duration holds(Condition.Kind kind, String node, long id) {
    long start =
        since.computeIfAbsent(
            new Condition(kind, node, id), condition -> before.since.getOrDefault(condition, now));
    return Duration.ofNanos(now - start);
  }

  /** As {@link #holds}, and tells whether that is long enough. */
  boolean lasted(Condition.Kind kind, String node, long id, Duration atLeast) {
    return holds(kind, node, id).compareTo(atLeast) >= 0;
  }

  void moving(long shardId) {
    movedAt.put(shardId, now);
  }

  boolean isCoolingDown(long shardId) {
    return movedAt.containsKey(shardId);
  }

  /** As many as the smallest node has, for one that never answered. */
  int processors(String nodeId) {
    Integer known = processors.get(nodeId);
    return known != null ? known : processors.values().stream().min(Integer::compare).orElse(0);
  }

  /** For how long no group of the map has lost or changed its leader, nor was asked to. */
  Duration sameLeaders(ShardMap map) {
    boolean same =
        before.askedToYield.isEmpty()
            && before.leaders.entrySet().stream()
                .filter(led -> map.group(led.getKey()) != null)
                .allMatch(led -> led.getValue().equals(leaders.get(led.getKey())));
    if (!same) {
      since.put(new Condition(Condition.Kind.SAME_LEADERS, "", 0), now);
    }
    return holds(Condition.Kind.SAME_LEADERS, "", 0);
  }

  void askToYield(long group, String leader) {
    askedToYield.put(group, leader);
  }

  /** Whether a leader was asked in the last round to give a group up. */
  boolean refused(long group, String leader) {
    return leader.equals(before.askedToYield.get(group));
  }

  PlannerState memory() {
    return new PlannerState(since, movedAt, processors, leaders, askedToYield);
  }
}
