package io.silkkv.node.control;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.node.admin.Health;
import io.silkkv.node.fault.FaultHandler;
import io.silkkv.node.health.Verdicts;
import io.silkkv.node.rpc.wait.NodeHealth;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.node.storage.DiskFigures;
import io.silkkv.node.storage.WatchedVolume;
import io.silkkv.raftsm.RepairStatus;
import io.silkkv.raftsm.replica.Group;
import io.silkkv.raftsm.replica.Replica;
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
  private final DiskRoom room;
  private final List<WatchedVolume> volumes;
  private final Supplier<HealthStatus> verdict;
  private final List<Supplier<Health.Check>> required = new CopyOnWriteArrayList<>();
  private volatile boolean stopping;

  public NodeState(
      FaultHandler faults,
      ShardMapHolder maps,
      CatchUp catchUp,
      ReplicaDirectory replicas,
      DiskRoom room,
      List<WatchedVolume> volumes,
      Supplier<HealthStatus> verdict) {
    this.faults = faults;
    this.maps = maps;
    this.catchUp = catchUp;
    this.replicas = replicas;
    this.room = room;
    this.volumes = volumes;
    this.verdict = verdict;
  }

  /** One more condition of readiness: it holds while {@code problem} is empty. */
  public void require(String name, String whenMet, Supplier<String> problem) {
    required.add(
        () -> {
          String why = problem.get();
          return new Health.Check(name, why.isEmpty(), why.isEmpty() ? whenMet : why);
        });
  }

  /** The node stops: nothing new may come here. */
  public void stopping() {
    stopping = true;
  }

  boolean isStopping() {
    return stopping;
  }

  public Health health() {
    List<Health.Check> checks = new ArrayList<>();
    checks.add(new Health.Check("process", !stopping, stopping ? "stops" : "runs"));
    required.forEach(check -> checks.add(check.get()));
    String unusable = maps.confirmed() ? "of an older release, and not raised yet" : "not read yet";
    checks.add(
        new Health.Check(
            "shard map",
            maps.usable(),
            maps.usable() ? "version " + maps.map().version() : unusable));
    checks.addAll(catchUp.checks());
    if (!replicas.groups().stream().allMatch(Group::whole)) {
      checks.addAll(damage());
    }
    return new Health(faults.fault(), checks);
  }

  /** Keys that are lost on all replicas would else take all their nodes out of service. */
  private List<Health.Check> damage() {
    List<Health.Check> checks = new ArrayList<>();
    for (Replica replica : replicas.replicas()) {
      RepairStatus repair = replica.state().repair();
      if (!repair.damage().isEmpty()) {
        checks.add(
            new Health.Check(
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
  public String noRoom(Shard shard) {
    return room.noRoom(shard);
  }

  @Override
  public DiskFigures disk() {
    return verdict().getSlow().equals(Verdicts.DISK) ? room.own().asSlow() : room.own();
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
