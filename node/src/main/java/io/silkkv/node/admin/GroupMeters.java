package io.silkkv.node.admin;

import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.raftsm.ReplicaState;
import io.silkkv.raftsm.replica.Group;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** Meters of the Raft groups of a node. */
final class GroupMeters {
  /** A group at one scrape. */
  record Figures(ReplicaState state, int shards, int held, Duration stalled, Duration applyLag) {
    Figures(Group group) {
      this(
          group.state(),
          group.shards().size(),
          group.held().size(),
          group.stalled(),
          group.applyLag());
    }
  }

  private GroupMeters() {}

  static Families<Figures> of(ReplicaDirectory replicas) {
    Families<Figures> all = new Families<>("group", () -> read(replicas, Figures::new));
    for (ReplicaState.Role role : ReplicaState.Role.values()) {
      all.gauge(
          "silkkv.group.role",
          "1 for the role of this node in the group",
          Map.of("role", role.name().toLowerCase(Locale.ROOT)),
          now -> now.state().role() == role ? 1 : 0);
    }
    all.gauge("silkkv.group.term", "Raft term", now -> now.state().term());
    all.gauge(
        "silkkv.group.committed.index",
        "Last log entry known to be committed",
        now -> now.state().committedIndex());
    all.gauge(
        "silkkv.group.applied.index", "Last log entry applied", now -> now.state().appliedIndex());
    all.gauge(
        "silkkv.group.flushed.index",
        "Last log entry that a restart need not apply again",
        now -> now.state().flushedIndex());
    all.gauge(
        "silkkv.group.log.start.index",
        "First log entry that is still kept",
        now -> now.state().logStartIndex());
    all.gauge(
        "silkkv.group.stalled.seconds",
        "How long this leader has had entries and committed none; 0 below three election timeouts",
        now -> now.stalled().toMillis() / 1e3);
    all.gauge(
        "silkkv.group.apply.lag.seconds",
        "How long the oldest committed entry has waited to be applied here",
        now -> now.applyLag().toMillis() / 1e3);
    all.gauge("silkkv.group.shards", "Shards that the group carries", Figures::shards);
    all.gauge(
        "silkkv.group.shards.lacking",
        "Those whose data this node still has to build or fetch",
        now -> Math.max(0, now.shards() - now.held()));
    all.counter(
        "silkkv.group.proposed.commands",
        "Commands put into the log here",
        now -> now.state().proposedCommands());
    all.counter(
        "silkkv.group.proposed.entries",
        "Log entries that those commands shared",
        now -> now.state().proposedEntries());
    return all;
  }

  /**
   * Meters of replicas that count the work of a log. They appear once per group, with its number as
   * the shard, so that their sums do not grow with the shards.
   */
  static Families<ReplicaState> ofLogs(ReplicaDirectory replicas) {
    Families<ReplicaState> all = new Families<>("shard", () -> read(replicas, Group::state));
    all.gauge(
        "silkkv.replica.log.unflushed.bytes",
        "Log applied since the last snapshot: it is kept, and a restart applies it again",
        ReplicaState::unflushedLogBytes);
    all.counter(
        "silkkv.replica.proposed.entries",
        "Log entries proposed here",
        ReplicaState::proposedEntries);
    all.counter(
        "silkkv.replica.barrier.waits",
        "Reads that waited for a majority to confirm their leader",
        now -> now.barrierWaits().count());
    all.counter(
        "silkkv.replica.barrier.waited.seconds",
        "How long they waited together",
        now -> now.barrierWaits().totalNanos() / 1e9);
    all.gauge(
        "silkkv.replica.barrier.longest.wait.seconds",
        "The longest of those waits that ended within the last 10 to 20 seconds",
        now -> now.barrierWaits().longestNanos() / 1e9);
    return all;
  }

  private static <T> Map<Long, T> read(ReplicaDirectory replicas, Function<Group, T> figures) {
    Map<Long, T> now = new LinkedHashMap<>();
    replicas.groups().forEach(group -> now.put(group.number(), figures.apply(group)));
    return now;
  }
}
