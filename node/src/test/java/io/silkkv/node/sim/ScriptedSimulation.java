package io.silkkv.node.sim;

import io.silkkv.engine.options.EngineOptions;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.serve.rpc.count.CallCounters;
import io.silkkv.raftsm.sim.Processor;
import io.silkkv.raftsm.sim.World;
import io.silkkv.v1.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Three nodes with the default settings, whose work costs time. They have three shards in one
 * group. Only what the caller asks for happens to them, so that it can judge rates and delays.
 * Plain gRPC clients and the {@link Invariants} check them meanwhile, as in a {@link
 * ClusterSimulation}.
 */
public final class ScriptedSimulation implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration DOWNTIME = Duration.ofSeconds(3);

  public final SimulatedCluster cluster;
  private final World world;
  private final ProductLog log;
  private final List<Key> keys;
  private final Invariants invariants;

  /**
   * @param reader gets the trace and the nodes' logs; null for none
   */
  public ScriptedSimulation(long seed, Processor.Costs costs, @Nullable Consumer<String> reader) {
    this.world = new World(seed, reader == null ? line -> {} : reader);
    this.log = new ProductLog(world, reader != null);
    Layout layout =
        new Layout(
            List.of("n1", "n2", "n3"),
            3,
            List.of("g", "t"),
            1,
            EngineOptions.DEFAULTS,
            Map.of(Setting.PLACEMENT_AUTOMATIC, "false"));
    this.cluster = new SimulatedCluster(world, layout);
    cluster.costs = costs;
    this.keys =
        Stream.of("a-key", "h-key", "u-key")
            .map(name -> new Key(cluster, name, Key.Kind.COUNTER))
            .toList();
    this.invariants = new Invariants(cluster, keys);
  }

  /** Returns when the cluster is at rest. */
  public void start() {
    await("a start", this::isAtRest);
    keys.forEach(Key::start);
  }

  /** The leader of the data gets SIGTERM, or kill -9, or loses power. It starts again later. */
  public void stopLeader() {
    world.runUntil(() -> !cluster.leaders().isEmpty());
    SimulatedNode leader = cluster.node(cluster.leaders().values().iterator().next());
    String how = world.any(List.of("SIGTERM", "kill -9", "a power cut"));
    world.note("fault: " + how + " for the leader " + leader.name);
    if (how.equals("SIGTERM")) {
      leader.stopGracefully();
    } else {
      leader.stop(how.equals("a power cut"), DOWNTIME);
    }
  }

  /** Each node stands still with a chance of two in three. */
  public void pauseNodes(Duration time) {
    cluster.running().stream()
        .filter(up -> world.random().nextInt(3) > 0)
        .forEach(up -> up.host().pause(time));
  }

  /** Limits the write rate of each engine at the leader of the data, or at so many followers. */
  public void limitWrites(boolean leader, int followers, long bytesPerSecond) {
    SimulatedNode leads = cluster.node(cluster.leaders().values().iterator().next());
    Stream.concat(
            Stream.of(leads).filter(node -> leader),
            cluster.nodes.stream().filter(node -> !node.equals(leads)).limit(followers))
        .forEach(node -> node.limitWrites(bytesPerSecond));
  }

  /** What the running nodes have counted of their calls. */
  public List<CallCounters> counters() {
    return cluster.running().stream().map(up -> up.core().data().counters()).toList();
  }

  /** The calls that the running nodes have refused with {@code OVERLOADED}. */
  public long refusedCalls() {
    return cluster.running().stream()
        .mapToLong(up -> up.core().data().counters().totals().failedFor(Reason.OVERLOADED))
        .sum();
  }

  /** For when the caller's writes have ended: all that was acknowledged must be on all replicas. */
  public void finish() {
    keys.forEach(Key::stop);
    await("the last reads", () -> keys.stream().allMatch(Key::isConfirmed));
    await("equal replicas", () -> isAtRest() && invariants.compareReplicas());
  }

  private boolean isAtRest() {
    return invariants.unrest().isEmpty();
  }

  /** Lets the world go on until a condition holds. It is a finding if that takes minutes. */
  public void await(String what, BooleanSupplier done) {
    long began = world.now();
    while (world.findings().isEmpty() && !done.getAsBoolean()) {
      if (world.since(began).compareTo(TIMEOUT) > 0) {
        world.found("waited in vain for " + what);
      }
      world.run(Duration.ofMillis(100));
    }
  }

  @Override
  public void close() {
    log.close();
  }
}
