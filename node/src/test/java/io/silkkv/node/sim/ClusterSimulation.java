package io.silkkv.node.sim;

import io.silkkv.raftsm.sim.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A whole cluster on one thread, in virtual time: the product's {@code NodeCore} over a modelled
 * Raft log. Clients write, an operator gives commands and faults strike, all by one seed. Then the
 * faults end, and the cluster must come to rest with everything that it has acknowledged.
 */
public final class ClusterSimulation {
  private static final Duration HEALING = Duration.ofMinutes(10);
  private static final int KEYS = 24;

  /**
   * How a run ended.
   *
   * @param trace a hash of all that happened
   */
  public record Outcome(long seed, long trace, long writes, long maps, List<String> findings) {}

  /**
   * What a run has beside its seed.
   *
   * @param groups how many Raft groups the cluster begins with; empty lets the seed choose
   * @param splits further boundaries that it begins with, in order and behind all letters
   * @param workload is made for each run
   */
  public record Variant(
      OptionalInt groups, List<String> splits, Function<SimulatedCluster, Workload> workload) {
    static final Variant PLAIN =
        new Variant(
            OptionalInt.empty(),
            cluster ->
                Workload.all(
                    List.of(new Ingests(cluster), new Users(cluster), new Monitoring(cluster))));

    public Variant(OptionalInt groups, Function<SimulatedCluster, Workload> workload) {
      this(groups, List.of(), workload);
    }
  }

  private final World world;
  private final SimulatedCluster cluster;
  private final List<Key> keys;
  private final Watcher watcher;
  private final Invariants invariants;
  private final Operator operator;
  private final Faults faults;
  private final Workload workload;
  private boolean healing;

  private ClusterSimulation(World world, int nodes, List<Faults.Kind> allowed, Variant variant) {
    this.world = world;
    Layout layout =
        DrawnSettings.over(
            Layout.of(world, nodes, variant.groups()).splitAlsoAt(variant.splits()), world);
    this.cluster = new SimulatedCluster(world, layout);
    cluster.diskLatency = world.between(0, 2);
    this.workload = variant.workload().apply(cluster);
    this.keys =
        IntStream.range(0, KEYS)
            .mapToObj(i ->
                new Key(
                    cluster,
                    Character.toString('a' + i) + "-key",
                    List.of(Key.Kind.values()).get(i % 3)))
            .toList();
    this.watcher = new Watcher(cluster, keys);
    this.invariants = new Invariants(cluster, keys);
    this.operator = new Operator(cluster, workload.boundaries());
    this.faults = new Faults(cluster, keys, allowed);
  }

  /** One run with all kinds of faults. */
  public static Outcome run(
      long seed, Duration length, Variant variant, @Nullable Consumer<String> reader) {
    return run(seed, length, List.of(Faults.Kind.values()), variant, reader);
  }

  /**
   * @param seed a multiple of three has five nodes, the next two have four and three
   * @param length of the time with faults
   * @param reader gets the trace and the nodes' logs; null for none
   */
  private static Outcome run(
      long seed,
      Duration length,
      List<Faults.Kind> allowed,
      Variant variant,
      @Nullable Consumer<String> reader) {
    World world = new World(seed, reader == null ? line -> {} : reader);
    ProductLog log = new ProductLog(world, reader != null);
    try {
      ClusterSimulation simulation =
          new ClusterSimulation(world, 5 - Math.floorMod(seed, 3), allowed, variant);
      simulation.run(length);
      long writes = simulation.keys.stream().mapToLong(Key::acknowledged).sum();
      return new Outcome(
          seed, world.trace(), writes, simulation.cluster.map().version(), world.findings());
    } finally {
      log.close();
    }
  }

  private void run(Duration length) {
    keys.forEach(Key::start);
    workload.start(() -> unlessHealing(operator::reshape));

    int faultMillis = world.any(List.of(10_000, 30_000, 90_000));
    int commandMillis = world.any(List.of(2_000, 10_000, 60_000));
    world.every(() -> world.between(1, faultMillis), () -> unlessHealing(faults::strike));
    world.every(() -> world.between(1, commandMillis), () -> unlessHealing(operator::command));
    world.run(length);
    healing = true;
    world.note("the faults end");
    faults.heal();
    workload.endFaults();
    world.every(() -> Duration.ofSeconds(30), faults::heal);
    world.every(() -> Duration.ofSeconds(10), operator::tidyUp);
    await(invariants::unrest);
    keys.forEach(Key::stop);
    workload.stop();
    await(workload::unfinished);
    await(() ->
        keys.stream()
            .filter(key -> !key.isConfirmed())
            .findFirst()
            .map(key -> key + " cannot be read, or does not expire"));
    await(() -> watcher.lag().map(key -> "gap in a watch: it lacks the last writes of " + key));
    await(() ->
        invariants
            .unrest()
            .or(() ->
                invariants.compareReplicas() ? Optional.empty() : Optional.of("replicas lag")));
    if (world.findings().isEmpty()) {
      cluster.nodes.forEach(SimulatedNode::verifyOffline);
    }
  }

  private void unlessHealing(Runnable task) {
    if (!healing) {
      task.run();
    }
  }

  private void await(Supplier<Optional<String>> problem) {
    long began = world.now();
    while (world.findings().isEmpty()) {
      Optional<String> left = problem.get();
      if (left.isEmpty()) {
        return;
      } else if (world.since(began).compareTo(HEALING) > 0) {
        world.found("no rest after healing: " + left.get());
      }
      world.show("waiting: " + left.get());
      world.run(Duration.ofMillis(700));
    }
  }

  /**
   * Runs seeds in a row, prints their outcomes, and exits with 1 after the first finding.
   * Arguments: the first seed, how many (downwards if negative), simulated minutes of each, and
   * optionally the kinds of faults.
   */
  public static void main(String[] arguments) {
    search(arguments, seed -> Variant.PLAIN);
  }

  /** See {@link #main}. */
  public static void search(String[] arguments, LongFunction<Variant> variants) {
    long first = Long.parseLong(arguments[0]);
    Duration length = Duration.ofMinutes(Long.parseLong(arguments[2]));
    List<Faults.Kind> named = Stream.of(arguments).skip(3).map(Faults.Kind::valueOf).toList();
    List<Faults.Kind> allowed = named.isEmpty() ? List.of(Faults.Kind.values()) : named;
    long count = Long.parseLong(arguments[1]);
    for (long seed = first; seed != first + count; seed += Long.signum(count)) {
      Outcome outcome = run(seed, length, allowed, variants.apply(seed), null);
      System.out.println(outcome);
      if (!outcome.findings().isEmpty()) {
        System.exit(1);
      }
    }
  }
}
