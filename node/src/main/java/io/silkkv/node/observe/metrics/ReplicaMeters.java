package io.silkkv.node.observe.metrics;

import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.raftsm.propose.WriteRate;
import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.status.ReplicaState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/** The metrics of a node's Raft groups, and of its replicas of their shards. */
final class ReplicaMeters {
  private record Member(
      ReplicaState state, int shards, int held, Duration stalled, Duration applyLag) {
    Member(LocalGroup of) {
      this(of.state(), of.shards().size(), of.held().size(), of.stalled(), of.applyLag());
    }
  }

  private record Shard(long group, ReplicaState state, WriteRate rate) {}

  private ReplicaMeters() {}

  static void add(NodeMetrics metrics, ReplicaDirectory replicas) {
    addGroups(metrics.by("group", () -> byGroup(replicas, Member::new)));
    addLogs(metrics.by("shard", () -> byGroup(replicas, LocalGroup::state)));
    addShards(metrics.by("shard", () -> byShard(replicas)));
  }

  private static <T> Map<Long, T> byGroup(
      ReplicaDirectory replicas, Function<LocalGroup, T> statistics) {
    Map<Long, T> now = new LinkedHashMap<>();
    replicas.groups().forEach(group -> now.put(group.number(), statistics.apply(group)));
    return now;
  }

  private static Map<Long, Shard> byShard(ReplicaDirectory replicas) {
    Map<Long, Shard> now = new LinkedHashMap<>();
    for (Replica each : replicas.replicas()) {
      long id = each.shardId();
      now.put(id, new Shard(each.group().number(), each.state(), each.group().writeRate(id)));
    }
    return now;
  }

  /** What groups and shards both have. */
  private static <T> void addProgress(
      MetricFamilies<T> all, String of, Function<T, ReplicaState> state) {
    for (ReplicaState.Role role : ReplicaState.Role.values()) {
      all.with("role", role).flag(of + "role", now -> state.apply(now).role() == role);
    }
    all.gauge(of + "term", now -> state.apply(now).term());
    all.gauge(of + "committed_index", now -> state.apply(now).committedIndex());
    all.gauge(of + "applied_index", now -> state.apply(now).appliedIndex());
    all.gauge(of + "flushed_index", now -> state.apply(now).flushedIndex());
    all.gauge(of + "log_start_index", now -> state.apply(now).logStartIndex());
    all.counter(of + "proposed_commands", now -> state.apply(now).proposedCommands());
  }

  private static void addGroups(MetricFamilies<Member> all) {
    addProgress(all, "group_", Member::state);
    all.gauge("group_stalled_seconds", now -> now.stalled.toMillis() / 1e3);
    all.gauge("group_apply_lag_seconds", now -> now.applyLag.toMillis() / 1e3);
    all.gauge("group_shards", Member::shards);
    all.gauge("group_shards_lacking", now -> Math.max(0, now.shards - now.held));
    all.counter("group_proposed_entries", now -> now.state.proposedEntries());
  }

  /** These appear once per group, with its number as the shard, so their sums do not grow. */
  private static void addLogs(MetricFamilies<ReplicaState> all) {
    all.gauge("replica_log_unflushed_bytes", ReplicaState::unflushedLogBytes);
    all.counter("replica_proposed_entries", ReplicaState::proposedEntries);
    all.counter("replica_barrier_waits", now -> now.barrierWaits().count());
    all.counter("replica_barrier_waited_seconds", now -> now.barrierWaits().totalNanos() / 1e9);
    all.gauge(
        "replica_barrier_longest_wait_seconds", now -> now.barrierWaits().longestNanos() / 1e9);
  }

  private static void addShards(MetricFamilies<Shard> all) {
    addProgress(all, "replica_", Shard::state);
    all.gauge("replica_group", Shard::group);
    all.flag("replica_damaged", now -> !now.state.repair().damage().isEmpty());
    all.counter("replica_repairs", now -> now.state.repair().repairs());
    all.counter("replica_installs", now -> now.state.installedCheckpoints());
    all.gauge(
        "replica_lag", now -> Math.max(0, now.state.committedIndex() - now.state.appliedIndex()));
    all.gauge("replica_sessions", now -> now.state.sessions());
    all.gauge(
        "replica_write_rate_bytes", now -> now.rate.isLimited() ? now.rate.bytesPerSecond() : 0);
  }
}
