package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.bench.scenario.ScenarioFile;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What happens to a cluster under a steady load, in this order. */
public enum EventKind {
  /** Nothing: what the others are compared with. */
  CALM,
  /** Another member takes over leadership. */
  TRANSFER,
  SPLIT,
  MERGE,
  /** A shard passes to a new group. */
  HANDOVER,
  /** A fourth member is filled. */
  JOIN,
  /** It gives its data back, and leaves. */
  DRAIN,
  /** Each member in turn stops and starts. */
  RESTART,
  /** A follower that the log no longer reaches comes back. */
  CHECKPOINT,
  BACKUP,
  INGEST,
  /** The time right after a bulk load by puts. */
  BACKLOG,
  /** Many keys expire at one moment. */
  EXPIRY,
  /** The keys of the bulk load go by one call. */
  RANGE_DELETE,
  /** Another client sends as fast as it is answered. */
  NEIGHBOUR,
  /** A greedy client that has asked to stay in the background. */
  BACKGROUND,
  /** The leader's disk takes ten requests a second. This event and those below are the faults. */
  SLOW_DISK(ClusterSetup.SLOW_DISK),
  SLOW_DISK_FOLLOWER(ClusterSetup.SLOW_DISK),
  /** The leader runs for a fifth of the time. */
  SLOW_CPU(ClusterSetup.SLOW_CPU),
  SLOW_CPU_FOLLOWER(ClusterSetup.SLOW_CPU),

  /** Only the link between the leader and one follower is cut. */
  CUT_LINK(ClusterSetup.CUT_LINKS);

  private final ClusterSetup setup;

  EventKind() {
    this(ClusterSetup.PLAIN);
  }

  EventKind(ClusterSetup setup) {
    this.setup = setup;
  }

  ClusterSetup setup() {
    return setup;
  }

  /** Whether it is a slow node or a cut link. */
  boolean isFault() {
    return setup != ClusterSetup.PLAIN;
  }

  /** The name in scenarios. */
  public String optionName() {
    return ScenarioFile.name(this);
  }

  /** The event that must have happened on the same cluster. */
  Optional<EventKind> prerequisite() {
    return Optional.ofNullable(Map.of(MERGE, SPLIT, DRAIN, JOIN, RANGE_DELETE, BACKLOG).get(this));
  }

  /** Whether it takes only seconds, and can happen again on the same cluster. */
  boolean isCheap() {
    return EnumSet.of(CALM, TRANSFER, SPLIT, MERGE, HANDOVER, BACKUP).contains(this);
  }

  /** Whether it may leave damage that only a heavier load than the steady one would show. */
  boolean spoilsCluster() {
    return this == RANGE_DELETE;
  }

  /** Those named, those that they build on, and {@link #CALM} unless all are faults. */
  static Set<EventKind> chosen(List<EventKind> named) {
    Set<EventKind> chosen = EnumSet.copyOf(named);
    if (!named.stream().allMatch(EventKind::isFault)) {
      chosen.add(CALM);
    }
    named.forEach(event -> event.prerequisite().ifPresent(chosen::add));
    return chosen;
  }

  /** How the manual calls it. */
  String title() {
    return switch (this) {
      case CALM -> "no event";
      case TRANSFER -> "leader transfer";
      case JOIN -> "a node joins";
      case RESTART -> "rolling restart";
      case CHECKPOINT -> "a follower returns by checkpoint";
      case BACKLOG -> "after a bulk load";
      case EXPIRY -> "mass expiry";
      case RANGE_DELETE -> "range delete";
      case NEIGHBOUR -> "a greedy neighbour";
      case BACKGROUND -> "a greedy background client";

      case SLOW_DISK -> "the leader's disk is slow";
      case SLOW_DISK_FOLLOWER -> "a follower's disk is slow";
      case SLOW_CPU -> "the leader lacks CPU";
      case SLOW_CPU_FOLLOWER -> "a follower lacks CPU";

      case CUT_LINK -> "a follower cannot reach the leader";
      case SPLIT, MERGE, HANDOVER, DRAIN, BACKUP, INGEST -> optionName();
    };
  }
}
