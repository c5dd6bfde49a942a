package io.silkkv.node.sim;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Call;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.raftsm.GroupReplica;
import io.silkkv.raftsm.ShardReplica;
import io.silkkv.raftsm.sim.World;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.MergeShardsRequest;
import io.silkkv.v1.SplitShardRequest;
import io.silkkv.v1.WriteRequest;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Splits a shard and merges it again, over and over. Each time a node loses its power one step
 * later: after the first fsync or rename, after the second, and so on, until an operation ends
 * undisturbed. With one node, no peer can hide what a crash has lost.
 */
public final class ReshapeSimulation {
  private static final ByteString MIDDLE = ByteString.copyFromUtf8("g");
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final List<Operation> STEPS =
      List.of(Operation.SYNC, Operation.SYNC_DIRECTORY, Operation.RENAME);

  /** Splits in which the power fails as soon as the parent has flushed past the entry. */
  private static final int RACES = 6;

  private final World world;
  private final SimulatedCluster cluster;
  private final List<Key> keys;
  private boolean cutsAfterParentFlush;

  private ReshapeSimulation(World world, int nodes) {
    this.world = world;
    EngineOptions engine =
        EngineOptions.DEFAULTS.toBuilder()
            .set(EngineOption.BLOB_MIN_BYTES, Layout.BLOB_BYTES)
            .build();
    this.cluster =
        new SimulatedCluster(
            world,
            Layout.manual(nodes, List.of("t"), 1, engine)
                .with(Setting.RAFT_KEEP_LOG_ENTRIES, 1024));
    this.keys =
        IntStream.range(0, 12)
            .mapToObj(i ->
                new Key(
                    cluster,
                    Character.toString('a' + i) + "-key",
                    List.of(Key.Kind.values()).get(i % 3)))
            .toList();
  }

  /**
   * Returns the findings of one run.
   *
   * @param stride 1 tries every step
   */
  static List<String> run(long seed, int nodes, int stride) {
    World world = new World(seed, line -> {});
    ProductLog log = new ProductLog(world, false);
    try {
      new ReshapeSimulation(world, nodes).run(stride);
      return world.findings();
    } finally {
      log.close();
    }
  }

  private void run(int stride) {
    Watcher watcher = new Watcher(cluster, keys);
    Invariants invariants = new Invariants(cluster, keys);
    keys.forEach(Key::start);
    await("the start", () -> isIntact());
    world.every(() -> world.between(1, 40), this::pressParent);
    for (int round = 0; round < RACES; round += stride) {
      cutsAfterParentFlush = true;
      reshape(0, 3, this::split);
      cutsAfterParentFlush = false;
      reshape(0, 2, this::merge);
    }
    boolean crashed = true;
    for (int step = 1 + world.random().nextInt(stride);
        crashed && world.findings().isEmpty();
        step += stride) {
      crashed = reshape(step, 3, this::split);
      crashed |= reshape(step, 2, this::merge);
    }
    keys.forEach(Key::stop);
    await("the last reads", () -> keys.stream().allMatch(Key::isConfirmed));
    await("the watch", () -> watcher.lag().isEmpty());
    await("equal replicas", invariants::compareReplicas);
  }

  /** Returns whether the power failed before the operation had ended. Step 0 never comes. */
  @CanIgnoreReturnValue
  private boolean reshape(int step, int shards, Runnable request) {
    if (!world.findings().isEmpty()) {
      return false;
    }
    SimulatedNode victim = world.any(cluster.nodes);
    int[] stepsLeft = {step};
    victim.cutPowerAfter(call -> isStep(call) && --stepsLeft[0] == 0);
    String what = (shards == 3 ? "a split" : "a merge") + " with a power cut at step " + step;
    await(
        what,
        () -> {
          ShardMap map = cluster.map();
          if (map.shards().size() != shards && map.atRest(shardAt(MIDDLE))) {
            request.run();
          }
          return map.shards().size() == shards && isIntact();
        });
    boolean crashed = stepsLeft[0] <= 0;
    stepsLeft[0] = 0;
    victim.heal();
    return crashed;
  }

  private static boolean isStep(Call call) {
    return STEPS.contains(call.operation()) && call.path().startsWith("/data/shards");
  }

  /** Gives the parent of a split more memtables than its child, so that it would flush first. */
  private void pressParent() {
    if (cluster.map().splitting().isEmpty()) {
      return;
    }
    WriteRequest.Builder put = WriteRequest.newBuilder();
    put.addMutationsBuilder().getPutBuilder().setKey(ByteString.copyFromUtf8("0"));
    send(KvGrpc.getWriteMethod(), put.build());
    for (SimulatedNode.Running up : cluster.running()) {
      ShardReplica parent = up.server().replica(shardAt(MIDDLE));
      if (parent != null
          && parent.end() != null
          && parent.follows()
          && parent.engine().stats().waitingMemtables() < 2) {
        up.host().run(() -> flush(parent, cluster.node(up.host().name())));
      }
    }
  }

  private void flush(ShardReplica parent, SimulatedNode node) {
    var _ =
        parent
            .flush()
            .thenRun(() -> {
              if (cutsAfterParentFlush) {
                cutsAfterParentFlush = false;
                world.after(Duration.ZERO, () -> node.stop(true, Duration.ZERO));
              }
            });
  }

  private void split() {
    send(
        AdminGrpc.getSplitShardMethod(),
        SplitShardRequest.newBuilder().setShardId(shardAt(MIDDLE)).setAt(MIDDLE).build());
  }

  private void merge() {
    send(
        AdminGrpc.getMergeShardsMethod(),
        MergeShardsRequest.newBuilder()
            .setLeftShardId(shardAt(keys.get(0).name))
            .setRightShardId(shardAt(MIDDLE))
            .build());
  }

  private long shardAt(ByteString key) {
    return cluster.map().find(key).shardId();
  }

  private <Q> void send(MethodDescriptor<Q, ?> method, Q request) {
    cluster
        .leaderOf(ShardMap.META_SHARD_ID)
        .ifPresent(node -> cluster.call(node, method, request, answer -> {}));
  }

  private boolean isIntact() {
    return cluster.running().size() == cluster.nodes.size()
        && cluster.running().stream().allMatch(this::holdsAll);
  }

  private boolean holdsAll(SimulatedNode.Running up) {
    return cluster.map().shards().stream()
        .allMatch(shard -> {
          GroupReplica group = up.server().group(shard.groupNumber());
          return group != null && group.held().contains(shard.shardId());
        });
  }

  private void await(String what, BooleanSupplier done) {
    long began = world.now();
    while (world.findings().isEmpty() && !done.getAsBoolean()) {
      if (world.since(began).compareTo(LIMIT) > 0) {
        world.found(
            "no end of "
                + what
                + ": "
                + cluster.running().stream().map(up -> up.core().state().health()).toList());
      }
      world.run(Duration.ofMillis(300));
    }
  }

  /** Runs seeds on one node until the first finding. Arguments: the first seed, and how many. */
  public static void main(String[] arguments) {
    long first = Long.parseLong(arguments[0]);
    List<String> findings = List.of();
    for (long seed = first;
        findings.isEmpty() && seed < first + Long.parseLong(arguments[1]);
        seed++) {
      findings = run(seed, 1, 1);
      System.out.println("seed " + seed + ": " + findings);
    }
  }
}
