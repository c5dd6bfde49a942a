package io.silkkv.node.sim;

import static io.silkkv.node.sim.TransactionFixture.bytes;

import io.silkkv.engine.EngineOptions;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.node.sim.SimulatedNode.Running;
import io.silkkv.raftsm.ShardReplica;
import io.silkkv.raftsm.sim.World;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.WriteRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A cluster is founded under faults, and takes writes. Then two of its three nodes lose their disks
 * while the third is away, and start as founders again. The old node comes back at any moment:
 * before they have met, while they choose, or long after. Faults strike all the while.
 */
final class FoundingSimulation {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String KEY = "balance";
  private static final String OLD = "old";
  private static final String NEW = "new";
  private static final long DATA_SHARD = 2;

  /** How a run ended. */
  record Outcome(boolean foundedAgain, List<String> findings) {}

  private final World world;
  private final SimulatedCluster cluster;
  private final SimulatedNode old;
  private final List<SimulatedNode> wiped;

  private @Nullable UUID first;
  private String value = OLD;
  private int acknowledged;
  private boolean calm;

  private FoundingSimulation(World world) {
    this.world = world;
    this.cluster =
        new SimulatedCluster(world, Layout.manual(3, List.of(), 1, EngineOptions.DEFAULTS));
    cluster.diskLatency = world.between(0, 2);
    this.old = world.any(cluster.nodes);
    this.wiped = cluster.nodes.stream().filter(node -> !node.equals(old)).toList();
  }

  /**
   * @param reader gets the trace and the nodes' logs; null for none
   */
  static Outcome run(long seed, @Nullable Consumer<String> reader) {
    World world = new World(seed, reader == null ? line -> {} : reader);
    ProductLog log = new ProductLog(world, reader != null);
    try {
      FoundingSimulation simulation = new FoundingSimulation(world);
      simulation.found();
      return new Outcome(world.findings().isEmpty() && simulation.foundAgain(), world.findings());
    } finally {
      log.close();
    }
  }

  private void found() {
    world.every(() -> world.between(1, 300), this::put);
    world.every(() -> world.between(1, 3_000), this::strike);
    world.run(world.between(0, 10_000));
    heal();
    int wanted = world.random().nextInt(1, 60);
    await(
        "one cluster",
        () -> acknowledged >= wanted && cluster.weakness().isEmpty() && OLD.equals(stored(old)));
    first = cluster.map().foundingId();
  }

  /** Returns whether the wiped nodes have founded a cluster, and not joined the old one. */
  private boolean foundAgain() {
    Duration absence = world.between(0, world.any(List.of(4_000, 10_000, 40_000)));
    leave(absence);
    cluster.forgetFounding();
    wiped.forEach(SimulatedNode::wipe);
    value = NEW;
    acknowledged = 0;
    world.every(() -> world.between(1, 300), this::get);
    world.every(() -> Duration.ofMillis(100), this::checkApart);
    if (world.random().nextBoolean()) {
      world.after(absence, () -> calm = false);
    }
    world.run(absence.plus(world.between(0, 20_000)));
    heal();
    await("founding ids", () -> wiped.stream().allMatch(node -> founding(node).isPresent()));
    if (wiped.stream().anyMatch(node -> founding(node).equals(Optional.of(first)))) {
      checkNoEmptyLeader();
      return false;
    }
    int before = acknowledged;
    await("the new cluster", () -> acknowledged > before && wiped.stream().allMatch(this::isReady));
    await("the old node's stop", () -> old.lastWords().contains("Keep this directory"));
    for (SimulatedNode node : wiped) {
      if (!node.lastWords().isEmpty()) {
        world.found(node.name + " of the majority has stopped: " + node.lastWords());
      }
    }
    return true;
  }

  /** The wiped nodes have met the old one in time. They may follow it, but must not outvote it. */
  private void checkNoEmptyLeader() {
    world.run(Duration.ofSeconds(30));
    for (SimulatedNode node : wiped) {
      if (cluster.leaderOf(DATA_SHARD).equals(Optional.of(node))
          && founding(node).equals(Optional.of(first))
          && stored(node) == null) {
        world.found(node.name + " leads the old cluster without its data");
      }
    }
  }

  private void leave(Duration time) {
    String how = world.any(List.of("pause", "partition", "kill -9"));
    world.note("fault: " + how + " of " + old.name + " for " + time.toMillis() + " ms");
    switch (how) {
      case "pause" -> old.running().orElseThrow().host().pause(time);
      case "partition" -> isolate(old, time);
      default -> old.stop(false, time);
    }
  }

  private void isolate(SimulatedNode victim, Duration time) {
    for (SimulatedNode other : cluster.nodes) {
      if (!other.equals(victim)) {
        world.cut(victim.name, other.name);
        world.cut(other.name, victim.name);
      }
    }
    world.after(time, world::mendLinks);
  }

  private void strike() {
    if (calm) {
      return;
    }
    SimulatedNode victim = world.any(cluster.nodes);
    Duration time = world.between(0, 5_000);
    int kind = world.random().nextInt(4);
    world.note("fault " + kind + " of " + victim.name + " for " + time.toMillis() + " ms");
    switch (kind) {
      case 0 -> victim.stop(world.random().nextBoolean(), time);
      case 1 -> victim.cutPowerSoon();
      case 2 -> isolate(victim, time);
      default -> world.cut(victim.name, world.any(cluster.nodes).name);
    }
  }

  private void heal() {
    calm = true;
    world.mendLinks();
    cluster.nodes.forEach(SimulatedNode::heal);
  }

  private void put() {
    String written = value;
    WriteRequest request = TransactionFixture.write(TransactionFixture.put(KEY, written)).build();
    cluster.call(
        world.any(written.equals(OLD) ? cluster.nodes : wiped),
        KvGrpc.getWriteMethod(),
        request,
        reply -> acknowledged += reply.isPresent() && written.equals(value) ? 1 : 0);
  }

  private void get() {
    boolean overwritten = acknowledged > 0;
    SimulatedNode asked = world.any(cluster.nodes);
    cluster.call(
        asked,
        KvGrpc.getGetMethod(),
        GetRequest.newBuilder().setKey(bytes(KEY)).build(),
        reply -> {
          if (overwritten && reply.isPresent() && !reply.get().getValue().equals(bytes(NEW))) {
            world.found(
                "stale read at " + asked.name + ": " + reply.get().getValue().toStringUtf8());
          }
        });
  }

  /** No value may pass from one founding to the other. */
  private void checkApart() {
    for (SimulatedNode node : wiped) {
      if (founding(node).filter(id -> !id.equals(first)).isPresent()) {
        if (OLD.equals(stored(node))) {
          world.found(node.name + " has data of the earlier founding");
        }
        if (wiped.stream().allMatch(each -> founding(each).equals(founding(node)))
            && NEW.equals(stored(old))) {
          world.found(old.name + " has data of the later founding");
        }
      }
    }
  }

  private static Optional<UUID> founding(SimulatedNode node) {
    return node.running().map(up -> up.maps().foundingId());
  }

  private boolean isReady(SimulatedNode node) {
    return node.running().filter(up -> up.core().state().ready()).isPresent();
  }

  private static @Nullable String stored(SimulatedNode node) {
    return node.running()
        .map(Running::server)
        .map(server -> server.replica(DATA_SHARD))
        .map(ShardReplica::engine)
        .map(engine -> engine.get(Slice.utf8(KEY)))
        .map(VersionedValue::value)
        .map(Slice::toUtf8)
        .orElse(null);
  }

  private void await(String what, BooleanSupplier done) {
    if (!world.runUntil(done, PATIENCE) && world.findings().isEmpty()) {
      world.found("waited in vain for " + what);
    }
  }
}
