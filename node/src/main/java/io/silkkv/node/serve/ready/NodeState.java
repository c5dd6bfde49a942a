package io.silkkv.node.serve.ready;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.node.cluster.leader.Verdicts;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.ReplicaDiskSpace;
import io.silkkv.node.platform.disk.DiskStatistics;
import io.silkkv.node.platform.disk.WatchedVolume;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.node.serve.rpc.wait.NodeHealth;
import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.status.RepairStatus;
import io.silkkv.router.Shard;
import io.silkkv.v1.HealthStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * Whether the node can serve: the one answer behind /readyz, gRPC's health, the node's status and
 * the console. Thread-safe.
 */
public final class NodeState implements NodeHealth {
  private final FaultHandler faults;
  private final ShardMapHolder maps;
  private final CatchUp catchUp;
  private final ReplicaDirectory replicas;
  private final ReplicaDiskSpace space;
  private final List<WatchedVolume> volumes;
  private final Supplier<HealthStatus> verdict;
  private final List<Supplier<HealthReport.Check>> required = new CopyOnWriteArrayList<>();
  private volatile boolean stopping;

  public NodeState(
      FaultHandler faults,
      ShardMapHolder maps,
      CatchUp catchUp,
      ReplicaDirectory replicas,
      ReplicaDiskSpace space,
      List<WatchedVolume> volumes,
      Supplier<HealthStatus> verdict) {
    this.faults = faults;
    this.maps = maps;
    this.catchUp = catchUp;
    this.replicas = replicas;
    this.space = space;
    this.volumes = volumes;
    this.verdict = verdict;
  }

  /** One more condition of readiness: it holds while {@code problem} is empty. */
  public void require(String name, String whenMet, Supplier<String> problem) {
    required.add(() -> {
      String why = problem.get();
      return new HealthReport.Check(name, why.isEmpty(), why.isEmpty() ? whenMet : why);
    });
  }

  /** The node stops: nothing new may come here. */
  public void stopping() {
    stopping = true;
  }

  boolean isStopping() {
    return stopping;
  }

  public HealthReport health() {
    List<HealthReport.Check> checks = new ArrayList<>();
    checks.add(new HealthReport.Check("process", !stopping, stopping ? "stops" : "runs"));
    required.forEach(check -> checks.add(check.get()));
    String unusable = maps.confirmed() ? "of an older release, and not raised yet" : "not read yet";
    checks.add(
        new HealthReport.Check(
            "shard map",
            maps.usable(),
            maps.usable() ? "version " + maps.map().version() : unusable));
    checks.addAll(catchUp.checks());
    if (!replicas.groups().stream().allMatch(LocalGroup::intact)) {
      checks.addAll(damage());
    }
    return new HealthReport(faults.fault(), checks);
  }

  /** Keys that are lost on all replicas would else take all their nodes out of service. */
  private List<HealthReport.Check> damage() {
    List<HealthReport.Check> checks = new ArrayList<>();
    for (Replica replica : replicas.replicas()) {
      RepairStatus repair = replica.state().repair();
      if (!repair.damage().isEmpty()) {
        checks.add(
            new HealthReport.Check(
                "data of shard " + replica.shardId(),
                repair.hasLostKeys(),
                repair.damage() + "; " + repair.phase() + " " + repair.detail()));
      }
    }
    return checks;
  }

  public boolean ready() {
    return health().ready();
  }

  @Override
  public List<String> problems() {
    return health().problems();
  }

  @Override
  public String fault() {
    String fault = faults.fault();
    return fault == null ? "" : fault;
  }

  @Override
  public String noSpace(Shard shard) {
    return space.noSpace(shard);
  }

  @Override
  public DiskStatistics disk() {
    return verdict().getSlow().equals(Verdicts.DISK) ? space.own().asSlow() : space.own();
  }

  @Override
  public HealthStatus verdict() {
    return verdict.get();
  }

  @Override
  public List<WatchedVolume> volumes() {
    return volumes;
  }

  @Override
  public void corrupt(long shardId, CorruptionException cause) {
    Replica replica = replicas.replica(shardId);
    if (replica != null) {
      replica.damaged(cause);
    }
  }
}
