package io.silkkv.node.admin;

import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.raftsm.ReplicaState;
import io.silkkv.raftsm.WriteRate;
import io.silkkv.raftsm.replica.Group;
import io.silkkv.raftsm.replica.Replica;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Meters of the replicas of a node. */
final class ReplicaMeters {
  /** A replica at one scrape. */
  record Figures(long group, ReplicaState state, WriteRate writeRate) {}

  private ReplicaMeters() {}

  static Families<Figures> of(ReplicaDirectory replicas) {
    Families<Figures> all = new Families<>("shard", () -> read(replicas));
    for (ReplicaState.Role role : ReplicaState.Role.values()) {
      all.gauge(
          "silkkv.replica.role",
          "1 for the part that this replica has in its shard",
          Map.of("role", role.name().toLowerCase(Locale.ROOT)),
          now -> now.state().role() == role ? 1 : 0);
    }
    all.gauge(
        "silkkv.replica.group", "Number of the Raft group that carries the shard", Figures::group);
    all.gauge("silkkv.replica.term", "Raft term", now -> now.state().term());
    all.gauge(
        "silkkv.replica.committed.index",
        "Last log entry known to be committed",
        now -> now.state().committedIndex());
    all.gauge(
        "silkkv.replica.applied.index",
        "Last log entry in the engine",
        now -> now.state().appliedIndex());
    all.gauge(
        "silkkv.replica.flushed.index",
        "Last log entry in the engine's files",
        now -> now.state().flushedIndex());
    all.gauge(
        "silkkv.replica.log.start.index",
        "First log entry that is still kept",
        now -> now.state().logStartIndex());
    all.gauge(
        "silkkv.replica.damaged",
        "1 while a file of this replica cannot be read; it takes a copy of a healthy replica",
        now -> now.state().repair().damage().isEmpty() ? 0 : 1);
    all.counter(
        "silkkv.replica.repairs",
        "Copies of healthy replicas that replaced damaged files",
        now -> now.state().repair().repairs());
    all.counter(
        "silkkv.replica.installs",
        "Checkpoints of leaders that were installed",
        now -> now.state().installedCheckpoints());
    all.gauge(
        "silkkv.replica.lag",
        "Committed log entries that are not applied yet",
        now -> Math.max(0, now.state().committedIndex() - now.state().appliedIndex()));
    all.gauge(
        "silkkv.replica.sessions",
        "Clients whose writes are remembered",
        now -> now.state().sessions());
    all.gauge(
        "silkkv.replica.write.rate.bytes",
        "Bytes per second to which this leader has just held the shard's writes; 0 if it has not",
        now -> now.writeRate().isLimited() ? now.writeRate().bytesPerSecond() : 0);
    all.counter(
        "silkkv.replica.proposed.commands",
        "Commands put into the log here",
        now -> now.state().proposedCommands());
    return all;
  }

  private static Map<Long, Figures> read(ReplicaDirectory replicas) {
    Map<Long, Figures> now = new LinkedHashMap<>();
    for (Replica replica : replicas.replicas()) {
      Group group = replica.group();
      now.put(
          replica.shardId(),
          new Figures(group.number(), replica.state(), group.writeRate(replica.shardId())));
    }
    return now;
  }
}
