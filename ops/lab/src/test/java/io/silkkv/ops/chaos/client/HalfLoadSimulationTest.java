package io.silkkv.ops.chaos.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.node.sim.ScriptedSimulation;
import io.silkkv.raftsm.sim.Processor;
import io.silkkv.raftsm.sim.World;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A real client uses less than half of the simulated nodes' capacity. The seed draws its round
 * trip, its deadlines and a pause of the nodes. {@code HalfLoadTest} does the same for sockets.
 */
class HalfLoadSimulationTest {
  private static final Processor.Costs COSTS =
      new Processor.Costs(Duration.ofNanos(100_000), Duration.ofNanos(4_900_000));

  /** With the other calls, that takes almost half of the leader's CPU. */
  private static final int MOST_PUTS_PER_SECOND = 70;

  /** Gets at once. From its lowest limit, a client would need five round trips for them. */
  private static final int BURST = 200;

  @RegisterExtension final Seeded seeded = new Seeded();

  @Test
  void nothingIsShedAndNoLimitStaysWhateverTheDeadlineRoundTripOrEarlierPause() {
    Long repeated = Long.getLong("silkkv.simulate");
    Consumer<String> reader = repeated == null ? null : System.out::println;
    long first = repeated == null ? seeded.random().nextLong(1L << 40) : repeated;
    for (long seed = first; seed < first + (repeated == null ? Rounds.of(4) : 1); seed++) {
      try (var simulation = new ScriptedSimulation(seed, COSTS, reader)) {
        simulation.start();
        play(simulation, "seed " + seed);
      }
    }
  }

  private static void play(ScriptedSimulation simulation, String name) {
    World world = simulation.cluster.world;
    Application application = Application.withDefaults(simulation.cluster, "distant");
    Duration roundTrip = world.between(1, 400);
    simulation
        .cluster
        .map()
        .nodes()
        .forEach(node -> world.separate(application.host.name(), node.nodeId(), roundTrip));
    AsyncKvClient client = application.client.async();
    AsyncKvClient drawn = client.withDeadline(Duration.ofMillis(2L << world.random().nextInt(13)));
    new OpenPuts(List.of(application)).offer(world.random().nextInt(1, MOST_PUTS_PER_SECOND));
    application.repeat(20, () -> application.expect(drawn.get("b"), value -> {}));
    application.repeat(200, () -> application.expect(client.get("b"), value -> {}));
    application.repeat(
        400, () -> application.expect(drawn.put("b" + world.now(), "1"), version -> {}));

    world.run(Duration.ofSeconds(4));
    assertThat(simulation.refusedCalls()).as("%s: refused before the pause", name).isZero();

    Duration pause = world.between(100, 4_000);
    simulation.pauseNodes(pause);
    // An election, the backlog, and the time for which a limit holds.
    world.run(pause.multipliedBy(2).plusSeconds(8));
    long refusedInBacklog = simulation.refusedCalls();
    world.run(Duration.ofSeconds(2));

    assertThat(servedOfBurst(application, roundTrip.plusMillis(250)))
        .as("%s: gets within one round trip", name)
        .isEqualTo(BURST);
    assertThat(simulation.refusedCalls()).as("%s: refused", name).isEqualTo(refusedInBacklog);
    assertThat(world.findings()).as(name).isEmpty();
  }

  private static int servedOfBurst(Application application, Duration time) {
    AtomicInteger served = new AtomicInteger();
    for (int i = 0; i < BURST; i++) {
      application.host.run(() ->
          application.expect(
              application.client.async().get("b"), value -> served.incrementAndGet()));
    }
    application.world.run(time);
    return served.get();
  }
}
