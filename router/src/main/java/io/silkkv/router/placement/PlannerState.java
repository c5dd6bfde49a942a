package io.silkkv.router.placement;

import java.util.Map;

/**
 * The state that one round of planning passes to the next. Immutable, and no larger than the map. A
 * new coordinator starts with {@link #NONE}, and so has to observe for the full time before it
 * acts.
 */
public final class PlannerState {
  /** The state before the first round. */
  public static final PlannerState NONE =
      new PlannerState(Map.of(), Map.of(), Map.of(), Map.of(), Map.of());

  /** When each condition began to hold without a break. */
  final Map<Condition, Long> since;

  /** When each shard that is in its cooldown was last seen moving. */
  final Map<Long, Long> movedAt;

  /** The last report of each node, so that an outage does not change the number of groups. */
  final Map<String, Integer> processors;

  // Below: node ids by group.
  final Map<Long, String> leaders;
  final Map<Long, String> askedToYield;

  PlannerState(
      Map<Condition, Long> since,
      Map<Long, Long> movedAt,
      Map<String, Integer> processors,
      Map<Long, String> leaders,
      Map<Long, String> askedToYield) {
    this.since = since;
    this.movedAt = movedAt;
    this.processors = processors;
    this.leaders = leaders;
    this.askedToYield = askedToYield;
  }

  /** Something that counts only once it has lasted, about a node, a shard or group, or both. */
  record Condition(Kind kind, String node, long id) {
    enum Kind {
      WATCHED,
      SILENT,
      BROKEN,
      HOT,
      QUIET,
      UNEVEN_LOAD,
      SAME_LEADERS
    }
  }
}
