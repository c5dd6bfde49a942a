package io.silkkv.node.sim;

import static io.silkkv.node.sim.TransactionFixture.bytes;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.node.sim.SimulatedNode.Running;
import io.silkkv.raftsm.ShardReplica;
import io.silkkv.raftsm.sim.Disk;
import io.silkkv.raftsm.sim.World;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.WriteRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A cluster is founded under faults, from lists in any order, of which one may be wrong at first.
 * It takes writes. Then one, two or all of its nodes lose their disks, and start with the same
 * configuration. Faults strike all the while.
 */
final class IncarnationSimulation {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String KEY = "balance";
  private static final String OLD = "old";
  private static final String NEW = "new";
  private static final long DATA_SHARD = 2;

  /** What happens besides the faults. */
  enum Story {
    LISTS_DIFFER,
    ONE_DISK_LOST,
    TWO_DISKS_LOST,
    ALL_DISKS_LOST
  }

  private final Set<UUID> incarnations = new HashSet<>();
  private final World world;
  private final SimulatedCluster cluster;
  private final SimulatedNode old;
  private final List<SimulatedNode> others;

  private @Nullable UUID first;
  private String value = OLD;
  private int acknowledged;
  private boolean calm;

  private IncarnationSimulation(World world, int nodes) {
    this.world = world;
    this.cluster =
        new SimulatedCluster(world, Layout.manual(nodes, List.of(), 1, EngineOptions.DEFAULTS));
    cluster.diskLatency = world.between(0, 2);
    for (SimulatedNode node : cluster.nodes) {
      node.listed = new ArrayList<>(node.listed);
      Collections.shuffle(node.listed, new Random(world.random().nextLong()));
    }
    this.old = world.any(cluster.nodes);
    this.others = cluster.nodes.stream().filter(node -> !node.equals(old)).toList();
  }

  /**
   * Returns the findings.
   *
   * @param reader gets the trace and the nodes' logs; null for none
   */
  static List<String> run(long seed, Story story, @Nullable Consumer<String> reader) {
    World world = new World(seed, reader == null ? line -> {} : reader);
    ProductLog log = new ProductLog(world, reader != null);
    try {
      boolean many = story == Story.LISTS_DIFFER && world.random().nextBoolean();
      new IncarnationSimulation(world, many ? 5 : 3).tell(story);
      return world.findings();
    } finally {
      log.close();
    }
  }

  private void tell(Story story) {
    world.every(() -> world.between(1, 300), this::put);
    world.every(() -> world.between(1, 3_000), this::strike);
    world.every(() -> Duration.ofMillis(100), this::checkOneIncarnation);
    if (story == Story.LISTS_DIFFER) {
      disagree();
    }
    found();
    if (!world.findings().isEmpty()) {
      return;
    }
    switch (story) {
      case LISTS_DIFFER -> {}
      case ONE_DISK_LOST -> replaceOne();
      case TWO_DISKS_LOST -> loseTwo();
      case ALL_DISKS_LOST -> foundAgain();
    }
  }

  /** One node lacks another in its list, or lists only itself. Later that is put right. */
  private void disagree() {
    List<String> right = old.listed;
    String lacking = world.any(others).name;
    boolean alone = world.random().nextBoolean();
    old.listed =
        right.stream()
            .filter(node -> node.equals(old.name) || !(alone || node.equals(lacking)))
            .toList();
    world.run(world.between(0, 20_000));
    heal();
    await(
        "a message with both lists",
        () ->
            cluster.nodes.stream()
                .map(node -> node.obstacle() + node.lastWords())
                .anyMatch(said -> said.contains("this node lists")));
    if (others.stream().anyMatch(node -> founding(node).isPresent())) {
      world.found("a cluster was founded from lists that differ");
    }
    old.listed = right;
    old.wipe();
    cluster.forgetIncarnation();
    incarnations.clear();
    acknowledged = 0;
    calm = false;
  }

  private void checkOneIncarnation() {
    cluster.nodes.forEach(
        node -> founding(node).filter(id -> !id.equals(first)).ifPresent(incarnations::add));
    if (incarnations.size() > 1) {
      world.found("there are the incarnations " + incarnations);
    }
  }

  private void found() {
    world.run(world.between(0, 10_000));
    heal();
    int wanted = world.random().nextInt(1, 60);
    await(
        "one cluster",
        () ->
            acknowledged >= wanted
                && cluster.weakness().isEmpty()
                && (cluster.nodes.size() > 3 || OLD.equals(stored(old))));
  }

  private void replaceOne() {
    world.every(() -> world.between(1, 300), this::get);
    old.wipe();
    calm = false;
    world.run(world.between(0, 20_000));
    heal();
    await(
        "the new peer",
        () ->
            old.running().filter(up -> !up.peerId().equals(old.name)).isPresent()
                && cluster.weakness().isEmpty()
                && OLD.equals(stored(old)));
  }

  /** The node with the only data comes back at any moment. */
  private void loseTwo() {
    world.every(() -> world.between(1, 300), this::get);
    Duration absence = world.between(0, 40_000);
    leave(absence);
    others.forEach(SimulatedNode::wipe);
    world.run(Duration.ofSeconds(3));
    int before = acknowledged;
    world.after(absence, () -> calm = false);
    world.run(absence.plus(world.between(0, 20_000)));
    heal();
    // Without a majority, the old node may have the value only in its log.
    await(
        "all nodes in the old cluster",
        () -> cluster.nodes.stream().allMatch(node -> founding(node).isPresent()));
    world.run(Duration.ofSeconds(30));
    if (acknowledged > before) {
      world.found("a write was acknowledged without a majority of the data");
    }
  }

  /** That is a new cluster. One of the old disks comes back. */
  private void foundAgain() {
    first = cluster.map().incarnationId();
    incarnations.clear();
    cluster.forgetIncarnation();
    others.forEach(SimulatedNode::wipe);
    Disk shelved = old.wipe();
    value = NEW;
    acknowledged = 0;
    world.every(() -> Duration.ofMillis(100), this::checkApart);
    await("the new cluster", () -> acknowledged > 0 && cluster.weakness().isEmpty());
    world.every(() -> world.between(1, 300), this::get);
    cluster.forgetDisks();
    Disk _ = old.swap(shelved);
    calm = world.random().nextBoolean();
    world.run(world.between(0, 20_000));
    heal();
    int before = acknowledged;
    await("writes", () -> acknowledged > before && others.stream().allMatch(this::isReady));
    await("the old node's stop", () -> old.lastWords().contains("Keep this directory"));
    for (SimulatedNode node : others) {
      if (!node.lastWords().isEmpty()) {
        world.found(node.name + " of the majority has stopped: " + node.lastWords());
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
        world.any(written.equals(OLD) ? cluster.nodes : others),
        KvGrpc.getWriteMethod(),
        request,
        reply -> acknowledged += reply.isPresent() && written.equals(value) ? 1 : 0);
  }

  private void get() {
    SimulatedNode asked = world.any(cluster.nodes);
    cluster.call(
        asked,
        KvGrpc.getGetMethod(),
        GetRequest.newBuilder().setKey(bytes(KEY)).build(),
        reply -> {
          if (reply.isPresent() && !reply.get().getValue().equals(bytes(value))) {
            world.found(
                "stale read at " + asked.name + ": " + reply.get().getValue().toStringUtf8());
          }
        });
  }

  /** No value may pass from one incarnation to the other. */
  private void checkApart() {
    for (SimulatedNode node : cluster.nodes) {
      if (founding(node)
          .filter(id -> (id.equals(first) ? NEW : OLD).equals(stored(node)))
          .isPresent()) {
        world.found(node.name + " has data of the other incarnation");
      }
    }
  }

  private static Optional<UUID> founding(SimulatedNode node) {
    return node.running().map(up -> up.maps().incarnationId());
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
    if (!world.runUntil(done, TIMEOUT) && world.findings().isEmpty()) {
      world.found("waited in vain for " + what);
    }
  }
}
