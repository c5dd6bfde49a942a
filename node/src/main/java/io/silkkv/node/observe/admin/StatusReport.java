package io.silkkv.node.observe.admin;

import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.IoStatistics;
import io.silkkv.engine.api.IopsStatistics;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.volume.VolumeStatistics;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.net.admission.Foreground;
import io.silkkv.node.net.request.RequestStatistics;
import io.silkkv.node.observe.sample.NodeSample;
import io.silkkv.node.platform.ReleaseVersion;
import io.silkkv.node.platform.disk.DiskStatistics;
import io.silkkv.node.platform.disk.WatchedVolume;
import io.silkkv.node.serve.rpc.DataPlane;
import io.silkkv.node.serve.rpc.wait.NodeHealth;
import io.silkkv.raftsm.group.ApplyLag;
import io.silkkv.raftsm.member.GroupMembers;
import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.status.ReleasedShard;
import io.silkkv.raftsm.status.RepairStatus;
import io.silkkv.raftsm.status.ReplicaState;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.placement.LeaderRank;
import io.silkkv.v1.DiskStatus;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.HealthStatus;
import io.silkkv.v1.IoClassStatus;
import io.silkkv.v1.IoStatus;
import io.silkkv.v1.IoTraffic;
import io.silkkv.v1.LevelStatus;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.ReadsStatus;
import io.silkkv.v1.ReleasedShardStatus;
import io.silkkv.v1.ReplicaStatus;
import io.silkkv.v1.RequestClassStatus;
import io.silkkv.v1.StallStatus;
import io.silkkv.v1.TurnStatus;
import io.silkkv.v1.VolumeStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state of this node as operators see it, over gRPC and over HTTP. Thread-safe. */
public final class StatusReport {
  private static final Logger LOG = LoggerFactory.getLogger(StatusReport.class);
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long NANOS_PER_MICRO = 1_000;

  /** A steady status tells the free space to one part in a thousand. */
  private static final int FREE_SPACE_BITS = 10;

  private final StatusInputs inputs;
  private final ReplicaDirectory replicas;
  private final ShardMapHolder maps;
  private final NodeHealth health;
  private final LongFunction<Duration> leaderless;
  private final Supplier<List<RequestStatistics>> requests;
  private final Foreground foreground;
  private final LongSupplier nanoTime;
  private final long startNanos;

  /**
   * @param leaderless for how long this voter has missed the leader of a group
   */
  public StatusReport(
      StatusInputs inputs,
      ReplicaDirectory replicas,
      ShardMapHolder maps,
      NodeHealth health,
      LongFunction<Duration> leaderless,
      DataPlane data,
      LongSupplier nanoTime) {
    this.inputs = inputs;
    this.replicas = replicas;
    this.maps = maps;
    this.health = health;
    this.leaderless = leaderless;
    this.requests = data::requests;
    this.foreground = data.background().foreground();
    this.nanoTime = nanoTime;
    this.startNanos = nanoTime.getAsLong();
  }

  /** What is cheap to look at for each sample, and changes when the {@link #steady} status does. */
  record Signs(
      HealthStatus verdict,
      boolean overloaded,
      boolean lags,
      boolean slowDisk,
      int foreground,
      boolean cold,
      long intactGroups) {}

  Signs signs(NodeSample sample) {
    return new Signs(
        health.verdict(),
        sample.overloaded(),
        ApplyLag.isFar(sample.applyLagMillis()),
        sample.disk().statistics().slow(),
        foreground.steadyRate(),
        uptimeMillis() < LeaderRank.COLD_TIME.toMillis(),
        replicas.groups().stream().filter(LocalGroup::intact).count());
  }

  /**
   * What the pulse tells other nodes. It stays the same while the node merely serves calls, and
   * does not grow with the shards.
   */
  NodeStatus steady() {
    ShardMap map = maps.map();
    long warm = LeaderRank.COLD_TIME.toMillis();
    NodeStatus.Builder status =
        ofNode(map, inputs.lastSample().get())
            .clearProblems()
            .setUptimeMillis(uptimeMillis() < warm ? 0 : warm)
            .setForegroundCallsPerSecond(foreground.steadyRate());
    DiskStatus.Builder disk = status.getDiskBuilder().clearProbeMicros();
    long free = disk.getFreeBytes();
    disk.setFreeBytes(free - free % Math.max(1, Long.highestOneBit(free) >> FREE_SPACE_BITS));
    for (LocalGroup group : replicas.groups()) {
      long lag = group.applyLag().toMillis();
      status.addGroups(
          roleIn(map, group, group.state()).setApplyLagMillis(ApplyLag.isFar(lag) ? lag : 0));
    }
    return status.build();
  }

  private long uptimeMillis() {
    return (nanoTime.getAsLong() - startNanos) / NANOS_PER_MILLI;
  }

  /** The node and its groups: what other nodes ask for. Asks no engine. */
  NodeStatus brief() {
    return brief(inputs.lastSample().get()).build();
  }

  private NodeStatus.Builder brief(NodeSample sample) {
    ShardMap map = maps.map();
    NodeStatus.Builder status =
        ofNode(map, sample).setTurn(TurnStatus.newBuilder().setDueBytes(sample.disk().dueBytes()));
    replicas.groups().forEach(group -> status.addGroups(groupStatus(map, group)));
    return status;
  }

  private NodeStatus.Builder ofNode(ShardMap map, NodeSample sample) {
    List<String> problems = health.problems();
    String fault = health.fault();
    return NodeStatus.newBuilder()
        .setNodeId(inputs.nodeId())
        .setPeerId(inputs.peerId())
        .setVersion(ReleaseVersion.RUNNING.toString())
        .setSupportedFeatureLevel(FeatureLevel.CURRENT)
        .setProcessors(inputs.processors())
        .setReady(problems.isEmpty() && fault.isEmpty())
        .addAllProblems(problems)
        .setUptimeMillis(uptimeMillis())
        .setShardMapVersion(maps.confirmed() ? map.version() : 0)
        .setFault(fault)
        .setHealth(health.verdict())
        .setOverloaded(sample.overloaded())
        .setForegroundCallsPerSecond((int) foreground.rateHere())
        .setForegroundPressure(foreground.pressureHere())
        .setDisk(diskStatus(health.disk()));
  }

  /** The brief status with the scheduler's statistics, the volumes, and the dates of backups. */
  public NodeStatus withIo() {
    return withIo(inputs.lastSample().get()).build();
  }

  private NodeStatus.Builder withIo(NodeSample sample) {
    NodeStatus.Builder status = brief(sample);
    inputs.backups().addTo(status);
    health.volumes().forEach(volume -> status.addVolumes(volumeStatus(volume)));
    return status.setIo(ioStatus(sample.disk()));
  }

  public NodeStatus now() {
    NodeStatus.Builder status = withIo(inputs.newSample().get());
    EngineOptions options = inputs.engine().now();
    for (EngineOption<?> option : EngineOption.CATALOG.all()) {
      status.putEngineOptions(option.key(), options.text(option));
    }
    requests.get().forEach(statistics -> status.addRequests(requestStatus(statistics)));
    Map<Long, GroupStatus> groups = new HashMap<>();
    status.getGroupsList().forEach(group -> groups.put(group.getNumber(), group));
    for (Replica replica : replicas.replicas()) {
      GroupStatus group = groups.get(replica.group().number());
      // A group may have opened since.
      status.addReplicas(
          replicaStatus(replica, group == null ? groupStatus(maps.map(), replica.group()) : group));
    }
    return status.build();
  }

  private static VolumeStatus volumeStatus(WatchedVolume volume) {
    VolumeStatistics statistics = volume.tables().statistics();
    return VolumeStatus.newBuilder()
        .setPath(volume.path().toString())
        .setState(statistics.state().name())
        .setDisk(diskStatus(volume.watch().statistics()))
        .setTables(statistics.tables())
        .setTableBytes(statistics.tableBytes())
        .setCopyBytes(statistics.copyBytes())
        .setDeviceRate(statistics.deviceRate())
        .setBusy(statistics.busy())
        .setReadBytes(statistics.readBytes())
        .setWrittenBytes(statistics.writtenBytes())
        .build();
  }

  private static DiskStatus diskStatus(DiskStatistics disk) {
    return DiskStatus.newBuilder()
        .setTotalBytes(disk.totalBytes())
        .setFreeBytes(disk.freeBytes())
        .setReservedBytes(disk.reserveBytes())
        .setFull(disk.full())
        .setSlow(disk.slow())
        .setProbeMicros(disk.probeNanos() / NANOS_PER_MICRO)
        .build();
  }

  private static RequestClassStatus requestStatus(RequestStatistics statistics) {
    return RequestClassStatus.newBuilder()
        .setName(statistics.kind().name())
        .setWaiting(statistics.waiting())
        .setWaitingBytes(statistics.waitingBytes())
        .setRunning(statistics.running())
        .setServed(statistics.served())
        .setWaits(statistics.waits().count())
        .setWaitedMicros(statistics.waits().totalNanos() / NANOS_PER_MICRO)
        .setLongestWaitMicros(statistics.waits().longestNanos() / NANOS_PER_MICRO)
        .setRequeued(statistics.requeued())
        .setStolen(statistics.stolen())
        .setRefused(statistics.refused())
        .build();
  }

  private static IoStatus ioStatus(NodeSample.Disk disk) {
    IoStatistics statistics = disk.io();
    IopsStatistics iops = disk.iops();
    IoStatus.Builder status =
        IoStatus.newBuilder()
            .setPolicy(statistics.policy())
            .setDeviceRate(statistics.deviceRate())
            .setClientRate(statistics.clientRate())
            .setReplicationRate(statistics.replicationRate())
            .setInternalRate(statistics.internalRate())
            .setDeviceIops(iops.deviceIops())
            .setClientIops(iops.clientIops())
            .setInternalIops(iops.internalIops())
            .setFlushFloor(statistics.flushFloor())
            .setL0Floor(statistics.l0Floor())
            .setDeepPaused(statistics.deepPaused())
            .setPauses(statistics.pauses())
            .setDeepCores(statistics.deepCores())
            .setTrustedRate(statistics.trustedRate())
            .setCollisions(statistics.collisions());
    for (IoStatistics.Requests requests : statistics.requests()) {
      status.addClasses(
          IoClassStatus.newBuilder()
              .setName(requests.why().name())
              .setRequests(requests.requests())
              .setBytes(requests.bytes())
              .setWaits(requests.waits())
              .setWaitedMicros(requests.waitedNanos() / NANOS_PER_MICRO)
              .setWaiting(requests.waiting()));
    }
    for (NodeSample.Traffic each : disk.traffic()) {
      status.addTraffic(
          IoTraffic.newBuilder()
              .setName(each.why().name())
              .setReadBytes(each.readBytes())
              .setWrittenBytes(each.writtenBytes()));
    }
    return status.build();
  }

  /** The node that leads a group as its member here knows it; empty when it knows none. */
  static String leaderNode(ShardMap map, @Nullable String leaderPeerId) {
    return map.nodes().stream()
        .filter(node -> node.peerId().equals(leaderPeerId))
        .map(NodeInfo::nodeId)
        .findFirst()
        .orElse("");
  }

  private GroupStatus groupStatus(ShardMap map, LocalGroup group) {
    // The order matters: haltedAt vouches for the members, the applied index covers the releases,
    // and the fields whole and held vouch for the applied index.
    long haltedAt = maps.haltedAt(group.number());
    GroupMembers members = group.members();
    List<ReleasedShard> released = group.released();
    ReplicaState state = group.state();
    return roleIn(map, group, state)
        .setCommittedIndex(state.committedIndex())
        .setAppliedIndex(state.appliedIndex())
        .setFlushedIndex(state.flushedIndex())
        .setLogStartIndex(state.logStartIndex())
        .addAllVoters(new TreeSet<>(members.voters()))
        .setVotersSettled(members.settled())
        .setHaltedAtMapVersion(haltedAt)
        .addAllShards(group.shards())
        .addAllHeld(group.held())
        .setStalledMillis(group.stalled().toMillis())
        .setApplyLagMillis(group.applyLag().toMillis())
        .setLeaderlessMillis(leaderless.apply(group.number()).toMillis())
        .addAllReleased(released.stream().map(StatusReport::releasedStatus).toList())
        .build();
  }

  private static GroupStatus.Builder roleIn(ShardMap map, LocalGroup group, ReplicaState state) {
    return GroupStatus.newBuilder()
        .setNumber(group.number())
        .setRole(role(state.role()))
        .setTerm(state.term())
        .setLeaderNodeId(leaderNode(map, state.leaderPeerId()))
        .setLeaderReady(state.ready())
        .setFounded(group.founded())
        .setWhole(group.intact());
  }

  private static ReleasedShardStatus releasedStatus(ReleasedShard shard) {
    return ReleasedShardStatus.newBuilder()
        .setShardId(shard.shardId())
        .setHandoverId(shard.handoverId())
        .build();
  }

  private static ReplicaStatus replicaStatus(Replica replica, GroupStatus group) {
    ReplicaState state = replica.state();
    ReplicaStatus.Builder status =
        ReplicaStatus.newBuilder()
            .setShardId(replica.shardId())
            .setGroup(group.getNumber())
            .setRole(group.getRole())
            .setTerm(group.getTerm())
            .setLeaderNodeId(group.getLeaderNodeId())
            .setLeaderReady(group.getLeaderReady())
            .setCommittedIndex(group.getCommittedIndex())
            .setLogStartIndex(group.getLogStartIndex())
            .addAllVoters(group.getVotersList())
            .setVotersSettled(group.getVotersSettled())
            .setHaltedAtMapVersion(group.getHaltedAtMapVersion())
            .setSequence(state.sequence())
            .setSessions(state.sessions())
            .setReplayedEntries(state.replayedEntries())
            .setInstalledCheckpoints(state.installedCheckpoints())
            .setRepair(repair(state.repair()))
            .setShardAppliedIndex(state.appliedIndex())
            .setShardFlushedIndex(state.flushedIndex());
    addLogIndexes(status, group);
    try {
      addEngine(status, replica.engine().stats());
    } catch (EngineClosedException e) {
      // The replica is being stopped or is taking over a checkpoint; the rest is still worth
      // seeing.
      LOG.debug("no statistics of the engine of shard {}", replica.shardId(), e);
    }
    return status.build();
  }

  /**
   * Callers subtract these from the committed index, so they count in the group's log. Where a
   * shard is behind its group, the group's flushed index stands in as a lower bound.
   */
  static void addLogIndexes(ReplicaStatus.Builder shard, GroupStatus group) {
    if (!group.getFounded()) {
      shard.setAppliedIndex(group.getAppliedIndex()).setFlushedIndex(shard.getShardFlushedIndex());
      return;
    }
    boolean current = group.getWhole() || group.getHeldList().contains(shard.getShardId());
    long applied = current ? group.getAppliedIndex() : group.getFlushedIndex();
    boolean flushed = shard.getShardFlushedIndex() >= shard.getShardAppliedIndex();
    shard.setAppliedIndex(applied).setFlushedIndex(flushed ? applied : group.getFlushedIndex());
  }

  private static io.silkkv.v1.RepairStatus repair(RepairStatus repair) {
    return io.silkkv.v1.RepairStatus.newBuilder()
        .setPhase(repair.phase().name())
        .setDamage(repair.damage())
        .setDetail(repair.detail())
        .setRepairs(repair.repairs())
        .build();
  }

  private static void addEngine(ReplicaStatus.Builder status, EngineStats stats) {
    status
        .setMemtableBytes(stats.memtableBytes())
        .setWaitingMemtables(stats.waitingMemtables())
        .setFlushes(stats.flushes())
        .setCompactions(stats.compactions())
        .setDebtBytes(stats.debtBytes())
        .setIdleDebtBytes(stats.idleDebtBytes())
        .setBlobFiles(stats.blobs().files())
        .setBlobBytes(stats.blobs().bytes())
        .setBlobGarbageBytes(stats.blobs().garbageBytes())
        .setSpaceAmplification(known(stats.spaceAmplification()))
        .setWriteAmplification(known(stats.writeAmplification()))
        .setReadAmplification(stats.readAmplification())
        .setReads(
            ReadsStatus.newBuilder()
                .setMemtable(stats.reads().memtable())
                .addAllLevels(stats.reads().levels())
                .setAbsent(stats.reads().absent())
                .setCached(stats.reads().cached()));
    for (EngineStats.Stall stall : stats.stalls()) {
      status.addStalls(
          StallStatus.newBuilder()
              .setCause(stall.cause().name())
              .setCount(stall.count())
              .setMicros(TimeUnit.NANOSECONDS.toMicros(stall.nanos())));
    }
    for (EngineStats.Level level : stats.levels()) {
      status.addLevels(
          LevelStatus.newBuilder()
              .setLevel(level.level())
              .setFiles(level.files())
              .setBytes(level.bytes())
              .setCompactions(level.compacted().jobs())
              .setFreshBytes(level.compacted().fresh())
              .setUpdatedBytes(level.compacted().updated())
              .setCopiedBytes(level.compacted().copied()));
    }
  }

  private static double known(double value) {
    return Double.isNaN(value) ? 0 : value;
  }

  /** A new role gets its name in the contract on purpose, not by its Java name. */
  private static String role(ReplicaState.Role role) {
    return switch (role) {
      case LEADER -> "LEADER";
      case FOLLOWER -> "FOLLOWER";
      case CANDIDATE -> "CANDIDATE";
      case LISTENER -> "LISTENER";
      case STOPPED -> "CLOSED";
    };
  }
}
