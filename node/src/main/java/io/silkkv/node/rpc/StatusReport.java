package io.silkkv.node.rpc;

import io.silkkv.engine.EngineOption;
import io.silkkv.engine.EngineOptions;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.IoFigures;
import io.silkkv.node.request.RequestFigures;
import io.silkkv.node.shard.Replica;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.node.storage.DiskFigures;
import io.silkkv.raftsm.GroupMembers;
import io.silkkv.raftsm.RepairStatus;
import io.silkkv.raftsm.ReplicaState;
import io.silkkv.router.Feature;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.DiskStatus;
import io.silkkv.v1.IoClassStatus;
import io.silkkv.v1.IoStatus;
import io.silkkv.v1.IoTraffic;
import io.silkkv.v1.LevelStatus;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.ReadsStatus;
import io.silkkv.v1.ReplicaStatus;
import io.silkkv.v1.RequestClassStatus;
import io.silkkv.v1.StallStatus;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state of this node as operators see it, over gRPC and over HTTP. Thread-safe. */
final class StatusReport {
  private static final Logger LOG = LoggerFactory.getLogger(StatusReport.class);
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long NANOS_PER_MICRO = 1_000;

  private final NodeServices.Identity identity;
  private final ReplicaDirectory replicas;
  private final ShardMapHolder maps;
  private final NodeHealth health;
  private final Supplier<List<RequestFigures>> requests;
  private final LongSupplier nanoTime;
  private final long startNanos;

  StatusReport(
      NodeServices.Identity identity,
      ReplicaDirectory replicas,
      ShardMapHolder maps,
      NodeHealth health,
      Supplier<List<RequestFigures>> requests,
      LongSupplier nanoTime) {
    this.identity = identity;
    this.replicas = replicas;
    this.maps = maps;
    this.health = health;
    this.requests = requests;
    this.nanoTime = nanoTime;
    this.startNanos = nanoTime.getAsLong();
  }

  NodeStatus now() {
    ShardMap map = maps.map();
    NodeStatus.Builder status =
        NodeStatus.newBuilder()
            .setNodeId(identity.nodeId())
            .setPeerId(identity.peerId())
            .setVersion(identity.version())
            .setSupportedFeatureLevel(Feature.SUPPORTED_LEVEL)
            .setReady(health.ready())
            .setUptimeMillis((nanoTime.getAsLong() - startNanos) / NANOS_PER_MILLI)
            .setShardMapVersion(maps.confirmed() ? map.version() : 0)
            .setFault(health.fault())
            .setIo(ioStatus(identity.io().get(), identity.traffic().get()))
            .setDisk(diskStatus(health.disk()));
    EngineOptions options = identity.engine().now();
    for (EngineOption option : EngineOption.values()) {
      status.putEngineOptions(option.key(), option.get(options));
    }
    requests.get().forEach(figures -> status.addRequests(requestStatus(figures)));
    for (Replica replica : replicas.replicas()) {
      status.addReplicas(replicaStatus(map, replica));
    }
    return status.build();
  }

  private static DiskStatus diskStatus(DiskFigures disk) {
    return DiskStatus.newBuilder()
        .setTotalBytes(disk.totalBytes())
        .setFreeBytes(disk.freeBytes())
        .setReservedBytes(disk.reserveBytes())
        .setFull(disk.full())
        .setSlow(disk.slow())
        .setProbeMicros(disk.probeNanos() / NANOS_PER_MICRO)
        .build();
  }

  private static RequestClassStatus requestStatus(RequestFigures figures) {
    return RequestClassStatus.newBuilder()
        .setName(figures.kind().name())
        .setWaiting(figures.waiting())
        .setWaitingBytes(figures.waitingBytes())
        .setRunning(figures.running())
        .setServed(figures.served())
        .setWaits(figures.waits().count())
        .setWaitedMicros(figures.waits().totalNanos() / NANOS_PER_MICRO)
        .setLongestWaitMicros(figures.waits().longestNanos() / NANOS_PER_MICRO)
        .setRequeued(figures.requeued())
        .setStolen(figures.stolen())
        .setRefused(figures.refused())
        .build();
  }

  private static IoStatus ioStatus(IoFigures figures, List<NodeServices.Traffic> traffic) {
    IoStatus.Builder status =
        IoStatus.newBuilder()
            .setPolicy(figures.policy())
            .setDeviceRate(figures.deviceRate())
            .setClientRate(figures.clientRate())
            .setReplicationRate(figures.replicationRate())
            .setInternalRate(figures.internalRate())
            .setFlushFloor(figures.flushFloor())
            .setL0Floor(figures.l0Floor())
            .setPaceRate(figures.paceRate())
            .setDeepPaused(figures.deepPaused())
            .setPauses(figures.pauses())
            .setDeepCores(figures.deepCores())
            .setTrustedRate(figures.trustedRate())
            .setCollisions(figures.collisions());
    for (IoFigures.Requests requests : figures.requests()) {
      status.addClasses(
          IoClassStatus.newBuilder()
              .setName(requests.why().name())
              .setRequests(requests.requests())
              .setBytes(requests.bytes())
              .setWaits(requests.waits())
              .setWaitedMicros(requests.waitedNanos() / NANOS_PER_MICRO)
              .setWaiting(requests.waiting()));
    }
    for (NodeServices.Traffic each : traffic) {
      status.addTraffic(
          IoTraffic.newBuilder()
              .setName(each.name())
              .setReadBytes(each.readBytes())
              .setWrittenBytes(each.writtenBytes()));
    }
    return status.build();
  }

  /** The node that leads a shard as its replica here knows it; empty when it knows none. */
  static String leaderNode(ShardMap map, long shardId, ReplicaState state) {
    Shard shard = map.byId(shardId);
    String peerId = state.leaderPeerId();
    if (shard == null || peerId == null) {
      return "";
    }
    for (ReplicaRef replica : shard.replicas()) {
      if (replica.peerId().equals(peerId)) {
        return replica.nodeId();
      }
    }
    return "";
  }

  private ReplicaStatus replicaStatus(ShardMap map, Replica replica) {
    // Before the members, for which it vouches.
    long haltedAt = maps.haltedAt(replica.shardId());
    GroupMembers members = replica.members();
    ReplicaState state = replica.state();
    ReplicaStatus.Builder status =
        ReplicaStatus.newBuilder()
            .setShardId(replica.shardId())
            .setRole(role(state.role()))
            .setTerm(state.term())
            .setLeaderNodeId(leaderNode(map, replica.shardId(), state))
            .setCommittedIndex(state.committedIndex())
            .setAppliedIndex(state.appliedIndex())
            .setFlushedIndex(state.flushedIndex())
            .setSequence(state.sequence())
            .setSessions(state.sessions())
            .setLogStartIndex(state.logStartIndex())
            .setReplayedEntries(state.replayedEntries())
            .setInstalledCheckpoints(state.installedCheckpoints())
            .setRepair(repair(state.repair()))
            .addAllVoters(new TreeSet<>(members.voters()))
            .setVotersSettled(members.settled())
            .setHaltedAtMapVersion(haltedAt)
            .setLeaderReady(state.ready());
    try {
      addEngine(status, replica.engine().stats());
    } catch (EngineClosedException e) {
      // The replica is being stopped or is taking over a checkpoint; the rest is still worth
      // seeing.
      LOG.debug("no figures of the engine of shard {}", replica.shardId(), e);
    }
    return status.build();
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

  private static double known(double figure) {
    return Double.isNaN(figure) ? 0 : figure;
  }

  /** A new role gets its word in the contract on purpose, not by its Java name. */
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
