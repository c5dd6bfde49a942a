package io.silkkv.ops.chaos.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvLock;
import io.silkkv.client.LockOptions;
import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.node.sim.ScriptedSimulation;
import io.silkkv.ops.chaos.client.OpenPuts.Span;
import io.silkkv.ops.chaos.txn.ClientTransactions;
import io.silkkv.raftsm.sim.Processor;
import io.silkkv.raftsm.sim.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Real clients with their default options offer four times what the simulated nodes can do, and
 * then half of it. The leader stops in the middle of the overload.
 */
@Tag("soak")
class OverloadSimulationTest {
  private static final Processor.Costs COSTS =
      new Processor.Costs(Duration.ofNanos(100_000), Duration.ofNanos(1_900_000));

  /** The puts per second that use all of the leader's CPU. */
  private static final double CAPACITY = 1e9 / COSTS.perCall().plus(COSTS.perCommand()).toNanos();

  /** Refusals, transactions and reads take their part of the CPU too. */
  private static final double LEAST_GOODPUT = 0.7 * CAPACITY;

  private static final int FLOODING_CLIENTS = 8;

  /** The client's default. */
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  private static final Duration WINDOW = Duration.ofSeconds(5);

  @RegisterExtension final Seeded seeded = new Seeded();

  @Test
  void overloadLevelsOffBreaksNoPromiseAndEndsWithItsCause() {
    Long repeated = Long.getLong("silkkv.simulate");
    Consumer<String> reader = repeated == null ? null : System.out::println;
    long first = repeated == null ? seeded.random().nextLong(1L << 40) : repeated;
    for (long seed = first; seed < first + (repeated == null ? Rounds.of(2) : 1); seed++) {
      try (var simulation = new ScriptedSimulation(seed, COSTS, reader)) {
        simulation.start();
        new Run(simulation, "seed " + seed + "; see .github/simulation.md").play();
      }
    }
  }

  private static final class Run {
    private final ScriptedSimulation simulation;
    private final String name;
    private final World world;
    private final List<Application> flooders;
    private final Application bystander;
    private final OpenPuts flood;
    private final OpenPuts modest;
    private final ClientTransactions transactions;
    private final OrderedWrites ordered;
    private final List<KvLock> locks = new ArrayList<>();
    private final Set<String> lostLocks = new TreeSet<>();

    Run(ScriptedSimulation simulation, String name) {
      this.simulation = simulation;
      this.name = name;
      this.world = simulation.cluster.world;
      this.flooders =
          IntStream.rangeClosed(1, FLOODING_CLIENTS)
              .mapToObj(i -> Application.withDefaults(simulation.cluster, "flood-" + i))
              .toList();
      this.bystander = Application.withDefaults(simulation.cluster, "modest");
      this.flood = new OpenPuts(flooders);
      this.modest = new OpenPuts(List.of(bystander));
      this.transactions = new ClientTransactions(world);
      this.ordered = new OrderedWrites(flooders.get(0));
      SharedCounter counter = new SharedCounter(world);
      for (Application application : List.of(flooders.get(1), flooders.get(2), bystander)) {
        application.repeat(3_000, () -> counter.raise(application));
        application.repeat(
            1_000,
            () -> application.expect(transactions.call(application.client.async()), done -> {}));
      }
    }

    void play() {
      hold(flooders.get(3));
      hold(bystander);
      simulation.await("the locks", () -> locks.size() == 2);
      modest.offer(CAPACITY / 20);

      flood.offer(4 * CAPACITY);
      Span onset = run(DEADLINE);
      Span firstLeader = run(WINDOW);
      simulation.stopLeader();
      world.run(DEADLINE);
      Span secondLeader = run(WINDOW);

      flood.offer(CAPACITY / 2);
      world.run(DEADLINE);
      Span afterwards = run(Duration.ofSeconds(2));

      checkPromises();
      assertThat(world.findings()).as(name).isEmpty();
      world.show(flood.refused() + " puts were refused, and " + flood.inDoubt() + " are in doubt");
      Assertions.assertAll(
          name,
          () -> atLeast(LEAST_GOODPUT, goodput(firstLeader), "goodput with the first leader"),
          () -> atLeast(LEAST_GOODPUT, goodput(secondLeader), "goodput with the second leader"),
          () -> atLeast(0.99, flood.shareOfSuccesses(afterwards), "successes after the overload"),
          () -> atLeast(0.95, modest.shareOfSuccesses(onset), "modest successes at first"),
          // Its own backlog from the election can exceed its share. The flood gets a quarter.
          () -> atLeast(0.75, modest.shareOfSuccesses(secondLeader), "modest successes later"),
          // All that the stopped leader had is in doubt, and how much that is varies by seed.
          () -> atLeast(10.0 * flood.inDoubt(), (double) flood.refused(), "refusals beside doubts"),
          () -> assertThat(flood.refused()).as("refused puts").isPositive(),
          () -> assertThat(transactions.committed()).as("committed transactions").isPositive(),
          () -> assertThat(lostLocks).as("lost locks").isEmpty());
    }

    private void atLeast(double least, double measured, String what) {
      world.show(what + ": " + measured);
      assertThat(measured).as(what).isGreaterThanOrEqualTo(least);
    }

    private double goodput(Span span) {
      return flood.goodput(span) + modest.goodput(span);
    }

    private Span run(Duration time) {
      long from = world.now();
      world.run(time);
      return new Span(from, world.now());
    }

    /** Takes a lock whose TTL is shorter than the overload. */
    private void hold(Application holder) {
      LockOptions options = LockOptions.key("p+" + holder.host.name()).ttl(Duration.ofSeconds(15));
      holder.host.run(
          () -> holder.expect(holder.client.async().lock(options), lock -> watch(holder, lock)));
    }

    private void watch(Application holder, KvLock lock) {
      locks.add(lock);
      holder.repeat(
          200,
          () -> {
            if (!lock.isHeld()) {
              lostLocks.add(lock.toString());
            }
          });
    }

    private void checkPromises() {
      flood.offer(0);
      modest.offer(0);
      flooders.forEach(Application::calmDown);
      bystander.calmDown();
      transactions.stop();
      simulation.await("the end of all puts", () -> flood.haveEnded() && modest.haveEnded());
      simulation.await("the last transactions", transactions::isJudged);
      simulation.await("a watch that agrees with a read", ordered::isConfirmed);
      flood.check();
      modest.check();
      simulation.await("a read of all keys", () -> flood.areChecked() && modest.areChecked());
      simulation.await(
          "the calls of closed clients",
          () -> flooders.stream().allMatch(Application::close) && bystander.close());
      simulation.finish();
    }
  }
}
