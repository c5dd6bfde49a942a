package io.silkkv.ops.bench.system;

import io.grpc.StatusRuntimeException;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.load.Settling;
import io.silkkv.ops.bench.report.BacklogTrend;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.IoStatus;
import io.silkkv.v1.LevelStatus;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.ReplicaStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * SilkKV's replicas, seen through the nodes' admin service. Figures are the sums of a node's data
 * shards, and all else is about the first of them. For one thread.
 */
public final class SilkReplicas implements AutoCloseable {
  /** Three nodes that do not answer must not take longer than the second between two looks. */
  private static final Duration LOOK_LIMIT = Duration.ofMillis(300);

  private static final Duration CALL_LIMIT = Duration.ofMinutes(1);
  private static final double SETTLE_SECONDS = 600;
  private static final double ANSWER_SECONDS = 30;
  private static final long SHARD = 2;

  private final LocalCluster cluster;
  private final AdminClient admin;
  private final AdminClient quick;
  private final LongSupplier nanoClock;

  /** The follower that is stopped and not asked; empty for none. Read by the thread of a watch. */
  private volatile String stopped = "";

  SilkReplicas(LocalCluster cluster, LongSupplier nanoClock) {
    this.cluster = cluster;
    this.nanoClock = nanoClock;
    this.admin = new AdminClient(cluster.spec().endpoints(), CALL_LIMIT, cluster.credentials());
    this.quick = new AdminClient(cluster.spec().endpoints(), LOOK_LIMIT, cluster.credentials());
  }

  /**
   * Moves all data into the last level, in one pass: a shape that no setting and no timing changes.
   * The nodes must run with {@link SilkVariants#NO_COMPACTION}.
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

  private void await(String what, Settling.Look look) throws InterruptedException {
    Double seconds;
    try {
      seconds = Settling.await(look, nanoClock, SETTLE_SECONDS);
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      throw new OpsException(ExitCode.UNAVAILABLE, "the nodes did not " + what + ": " + e, e);
    }
    if (seconds == null) {
      throw new OpsException(
          ExitCode.UNAVAILABLE, "the nodes did not " + what + " in ten minutes; lower --prefill");
    }
  }

  private static Stream<ReplicaStatus> replicas(NodeStatus status) {
    return status.getReplicasList().stream()
        .filter(replica -> replica.getShardId() != ShardMap.META_SHARD_ID);
  }

  private static Optional<ReplicaStatus> replica(NodeStatus status) {
    return replicas(status).findFirst();
  }

  private static long sum(NodeStatus status, ToLongFunction<ReplicaStatus> figure) {
    return replicas(status).mapToLong(figure).sum();
  }

  private static long levelZero(ReplicaStatus replica) {
    return replica.getLevelsList().stream()
        .filter(level -> level.getLevel() == 0)
        .mapToLong(LevelStatus::getBytes)
        .sum();
  }

  /** The node that leads the shard; waits for one. */
  public String leader() throws InterruptedException {
    return Settling.find(
        "a leader",
        () -> admin.leader(SHARD).filter(node -> cluster.node(node).isAlive()),
        nanoClock,
        ANSWER_SECONDS);
  }

  /** The node after another one. */
  public String after(String node) {
    List<String> nodes = cluster.spec().nodeIds();
    return nodes.get((nodes.indexOf(node) + 1) % nodes.size());
  }

  public void transferLeadership(String from, String to) {
    admin.transferLeadership(cluster.spec().address(from), SHARD, to);
  }

  /** What a node says about its replica; waits until it answers. */
  public ReplicaStatus replicaOn(int member) throws InterruptedException {
    String node = cluster.spec().nodeIds().get(member);
    return Settling.find(
        node, () -> status(node).flatMap(SilkReplicas::replica), nanoClock, ANSWER_SECONDS);
  }

  /** Waits until the leader's log begins after an index. */
  public void awaitLogStart(long index) throws InterruptedException {
    String leader = leader();
    Settling.find(
        "the leader to cut its log: raise the load, or lower engine.memtable-bytes",
        () ->
            status(leader)
                .flatMap(SilkReplicas::replica)
                .filter(replica -> replica.getLogStartIndex() > index),
        nanoClock,
        SETTLE_SECONDS);
  }

  /** Empty while a node starts or is busy. */
  private Optional<NodeStatus> status(String node) {
    try {
      return Optional.of(quick.status(cluster.spec().address(node)));
    } catch (StatusRuntimeException silent) {
      return Optional.empty();
    }
  }

  /** Freezes a follower, and returns its id. A restart would measure the start of a JVM. */
  public String stopFollower() throws IOException, InterruptedException {
    String follower = after(leader());
    stopped = follower;
    cluster.node(follower).pause();
    return follower;
  }

  public void resumeFollower() throws IOException, InterruptedException {
    cluster.node(stopped).resume();
    stopped = "";
  }

  /** What the nodes say now. Allowed from any thread. */
  public Map<String, ReplicaLooks.Replica> look() {
    Map<String, ReplicaLooks.Replica> look = new TreeMap<>();
    for (String id : cluster.spec().nodeIds()) {
      if (!id.equals(stopped)) {
        status(id).flatMap(SilkReplicas::figures).ifPresent(replica -> look.put(id, replica));
      }
    }
    return look;
  }

  private static Optional<ReplicaLooks.Replica> figures(NodeStatus status) {
    return replica(status)
        .map(
            any ->
                new ReplicaLooks.Replica(
                    sum(status, ReplicaStatus::getTerm),
                    sum(status, ReplicaStatus::getAppliedIndex),
                    sum(status, ReplicaStatus::getDebtBytes),
                    sum(status, SilkReplicas::levelZero),
                    sum(status, ReplicaStatus::getInstalledCheckpoints),
                    trees(status),
                    moved(status.getIo()),
                    bandwidths(status.getIo())));
  }

  private static ReplicaLooks.Trees trees(NodeStatus status) {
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
    return new ReplicaLooks.Trees(
        new BacklogTrend.Point(
            all - last + garbage, last, moved(status.getIo()).getOrDefault("flush", 0L), rewritten),
        sum(status, ReplicaStatus::getBlobBytes) - garbage);
  }

  private static LevelStatus lastLevel(ReplicaStatus replica) {
    return replica.getLevelsList().stream()
        .filter(level -> level.getLevel() > 0 && level.getBytes() > 0)
        .max(Comparator.comparingInt(LevelStatus::getLevel))
        .orElse(LevelStatus.getDefaultInstance());
  }

  private static Map<String, Long> moved(IoStatus io) {
    return io.getTrafficList().stream()
        .collect(
            Collectors.toMap(
                traffic -> traffic.getName().toLowerCase(Locale.ROOT).replace('_', '-'),
                traffic -> traffic.getReadBytes() + traffic.getWrittenBytes()));
  }

  private static Map<String, Long> bandwidths(IoStatus io) {
    return io.getDeviceRate() == 0
        ? Map.of()
        : Map.of(
            "T", io.getTrustedRate(),
            "C", io.getClientRate(),
            "I", io.getInternalRate(),
            "floors", io.getFlushFloor() + io.getL0Floor());
  }

  @Override
  public void close() {
    admin.close();
    quick.close();
  }
}
