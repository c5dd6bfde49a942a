package io.silkkv.ops.bench.system;

import io.grpc.StatusRuntimeException;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.load.Polling;
import io.silkkv.ops.bench.report.BacklogTrend;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.LevelStatus;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.ReplicaStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * SilkKV's replicas, seen through the nodes' admin service. Statistics are the sums of a node's
 * data shards. For one thread.
 */
public final class SilkReplicas implements AutoCloseable {
  /** The setting with which level 0 is never due, and never full. */
  public static final String NO_COMPACTION =
      "engine.options=l0-compaction-trigger=1000,l0-stop-writes=10000,level-base-bytes=1024GiB";

  /** Three nodes that do not answer must not take longer than the second between two samples. */
  private static final Duration SAMPLE_LIMIT = Duration.ofMillis(300);

  private static final Duration CALL_LIMIT = Duration.ofMinutes(1);
  private static final double SETTLE_SECONDS = 600;

  private final LocalCluster cluster;
  private final AdminClient admin;
  private final AdminClient quick;
  private final LongSupplier nanoClock;

  SilkReplicas(LocalCluster cluster, LongSupplier nanoClock) {
    this.cluster = cluster;
    this.nanoClock = nanoClock;
    this.admin = new AdminClient(cluster.spec().endpoints(), CALL_LIMIT, cluster.credentials());
    this.quick = new AdminClient(cluster.spec().endpoints(), SAMPLE_LIMIT, cluster.credentials());
  }

  /**
   * Moves all data into the last level, in one pass: a shape that no setting and no timing changes.
   * The nodes must run with {@link #NO_COMPACTION}.
   */
  public void compactAll() throws InterruptedException {
    List<String> nodes = cluster.spec().endpoints();
    await(
        "apply the pre-fill",
        () ->
            nodes.stream()
                    .map(node -> sum(admin.status(node), ReplicaStatus::getAppliedIndex))
                    .distinct()
                    .count()
                == 1);
    for (String node : nodes) {
      admin.flush(node);
      admin.changeEngineOptions(node, Map.of("l0-compaction-trigger", "1"));
    }
    await(
        "compact the pre-fill",
        () ->
            nodes.stream().allMatch(node -> sum(admin.status(node), SilkReplicas::levelZero) == 0));
  }

  /** Waits until no compaction is due. */
  public void awaitNoBacklog() throws InterruptedException {
    await(
        "compact the pre-fill",
        () ->
            cluster.spec().endpoints().stream()
                .allMatch(node -> sum(admin.status(node), ReplicaStatus::getDebtBytes) == 0));
  }

  private void await(String what, Polling.Condition sample) throws InterruptedException {
    Double seconds;
    try {
      seconds = Polling.await(sample, nanoClock, SETTLE_SECONDS);
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      throw new OpsException(ExitCode.UNAVAILABLE, "the nodes did not " + what + ": " + e, e);
    }
    if (seconds == null) {
      throw new OpsException(
          ExitCode.UNAVAILABLE, "the nodes did not " + what + " in ten minutes; lower prefill");
    }
  }

  private static Stream<ReplicaStatus> replicas(NodeStatus status) {
    return status.getReplicasList().stream()
        .filter(replica -> replica.getShardId() != ShardMap.META_SHARD_ID);
  }

  private static long sum(NodeStatus status, ToLongFunction<ReplicaStatus> statistic) {
    return replicas(status).mapToLong(statistic).sum();
  }

  private static long levelZero(ReplicaStatus replica) {
    return replica.getLevelsList().stream()
        .filter(level -> level.getLevel() == 0)
        .mapToLong(LevelStatus::getBytes)
        .sum();
  }

  /** Empty while a node starts or is busy. */
  private Optional<NodeStatus> status(String node) {
    try {
      return Optional.of(quick.status(cluster.spec().address(node)));
    } catch (StatusRuntimeException silent) {
      return Optional.empty();
    }
  }

  /** What the nodes say now. Allowed from any thread. */
  public Map<String, ReplicaSamples.Replica> sample() {
    Map<String, ReplicaSamples.Replica> sample = new TreeMap<>();
    for (String id : cluster.spec().nodeIds()) {
      status(id)
          .filter(node -> replicas(node).findAny().isPresent())
          .ifPresent(node -> sample.put(id, statistics(node)));
    }
    return sample;
  }

  private static ReplicaSamples.Replica statistics(NodeStatus status) {
    return new ReplicaSamples.Replica(
        sum(status, ReplicaStatus::getAppliedIndex),
        sum(status, ReplicaStatus::getDebtBytes),
        moved(status, "flush", "l0", "deep"),
        levels(status));
  }

  private static BacklogTrend.Point levels(NodeStatus status) {
    long all =
        sum(
            status,
            replica -> replica.getLevelsList().stream().mapToLong(LevelStatus::getBytes).sum());
    long last = sum(status, replica -> lastLevel(replica).getBytes());
    long garbage = sum(status, ReplicaStatus::getBlobGarbageBytes);
    long rewritten =
        replicas(status)
            .map(SilkReplicas::lastLevel)
            .mapToLong(
                level -> level.getFreshBytes() + level.getUpdatedBytes() + level.getCopiedBytes())
            .sum();
    return new BacklogTrend.Point(all - last + garbage, last, moved(status, "flush"), rewritten);
  }

  private static LevelStatus lastLevel(ReplicaStatus replica) {
    return replica.getLevelsList().stream()
        .filter(level -> level.getLevel() > 0 && level.getBytes() > 0)
        .max(Comparator.comparingInt(LevelStatus::getLevel))
        .orElse(LevelStatus.getDefaultInstance());
  }

  /** The bytes that these classes of traffic have read and written. */
  private static long moved(NodeStatus status, String... classes) {
    return status.getIo().getTrafficList().stream()
        .filter(traffic -> List.of(classes).contains(traffic.getName().toLowerCase(Locale.ROOT)))
        .mapToLong(traffic -> traffic.getReadBytes() + traffic.getWrittenBytes())
        .sum();
  }

  @Override
  public void close() {
    admin.close();
    quick.close();
  }
}
