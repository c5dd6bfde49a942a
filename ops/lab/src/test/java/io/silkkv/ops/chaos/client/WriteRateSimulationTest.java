package io.silkkv.ops.chaos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.silkkv.client.KvLock;
import io.silkkv.client.LockOptions;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.node.platform.latency.LatencyHistogram;
import io.silkkv.node.serve.rpc.call.CallKind;
import io.silkkv.node.sim.ScriptedSimulation;
import io.silkkv.ops.chaos.client.OpenPuts.Span;
import io.silkkv.raftsm.sim.Processor;
import io.silkkv.raftsm.sim.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real clients with their default options write to three shards whose engines limit the rate. */
@Tag("system")
class WriteRateSimulationTest {
  private static final Processor.Costs COSTS =
      new Processor.Costs(Duration.ofNanos(20_000), Duration.ofNanos(10_000));

  /** The puts a second that an engine allows, and about their bytes in the log. */
  private static final int PUTS = 30;

  private static final long RATE = PUTS * 1_005L;

  /** The client's default. */
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  @RegisterExtension final Seeded seeded = new Seeded();

  private ScriptedSimulation simulation;
  private World world;
  private Application application;

  @BeforeEach
  void start() {
    simulation = new ScriptedSimulation(seeded.random().nextLong(1L << 40), COSTS, null);
    simulation.start();
    world = simulation.cluster.world;
    application = Application.withDefaults(simulation.cluster, "app", 1);
  }

  @AfterEach
  void stop() {
    simulation.close();
    assertThat(world.findings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 8})
  void underFourTimesTheRateEveryShardWritesInEverySecond(int clients) {
    List<Application> flooders =
        IntStream.range(0, clients)
            .mapToObj(i -> Application.withDefaults(simulation.cluster, "flood-" + i))
            .toList();
    List<OpenPuts> shards =
        Stream.of("b", "n", "y").map(prefix -> new OpenPuts(flooders, List.of(prefix))).toList();
    KvLock lock = lock(flooders.get(0));
    simulation.limitWrites(true, 2, RATE);
    shards.forEach(shard -> shard.offer(4 * PUTS));

    List<Span> seconds = IntStream.range(0, 15).mapToObj(i -> run(Duration.ofSeconds(1))).toList();

    for (OpenPuts shard : shards) {
      assertThat(seconds.subList(1, seconds.size()))
          .allSatisfy(
              second -> assertThat(shard.goodput(second)).isCloseTo(PUTS, withinPercentage(25)));
    }
    assertThat(lock.isHeld()).isTrue();
    assertThat(simulation.refusedCalls())
        .as("refusals, against the puts that were offered")
        .isBetween(1L, 3L * 4 * PUTS * seconds.size());
    assertThat(slowAttempts()).isZero();
    shards.forEach(shard -> shard.offer(0));
    for (OpenPuts shard : shards) {
      simulation.await("the end of all puts", shard::haveEnded);
      shard.check();
      simulation.await("a read of all keys", shard::areChecked);
    }
  }

  @Test
  void aHotShardDoesNotSlowTheSameClientsWritesToOthers() {
    OpenPuts hot = new OpenPuts(List.of(application), List.of("b"));
    OpenPuts cold = new OpenPuts(List.of(application), List.of("n", "y"));
    // At this rate the client sets a limit that holds calls back.
    simulation.limitWrites(true, 2, 10 * RATE);
    hot.offer(20 * PUTS);
    cold.offer(PUTS);

    Span span = run(DEADLINE);
    world.run(DEADLINE);

    assertThat(hot.goodput(span)).isCloseTo(10 * PUTS, withinPercentage(15));
    assertThat(cold.shareOfSuccesses(span)).isEqualTo(1);
    assertThat(cold.meanMillis(span)).isLessThan(50);
  }

  @Test
  void aBurstThatFitsIntoItsDeadlineFailsNoCall() {
    OpenPuts burst = new OpenPuts(List.of(application), List.of("b"));
    simulation.limitWrites(true, 2, RATE);

    burst.offer(30 * PUTS);
    Span span = run(Duration.ofMillis(100));
    burst.offer(0);
    world.run(DEADLINE);

    assertThat(burst.shareOfSuccesses(span)).isEqualTo(1);
  }

  @Test
  void oneSlowFollowerSlowsNobodyButTwoDo() {
    OpenPuts puts = new OpenPuts(List.of(application), List.of("b"));
    puts.offer(3 * PUTS);

    simulation.limitWrites(false, 1, RATE);
    assertThat(puts.goodput(run(DEADLINE))).isCloseTo(3 * PUTS, withinPercentage(5));

    simulation.limitWrites(false, 2, RATE);
    world.run(Duration.ofSeconds(1));
    assertThat(puts.goodput(run(DEADLINE))).isCloseTo(PUTS, withinPercentage(10));
  }

  @Test
  void theNextLeaderKeepsToTheRate() {
    OpenPuts puts = new OpenPuts(List.of(application), List.of("b"));
    simulation.limitWrites(true, 2, RATE);
    puts.offer(3 * PUTS);
    world.run(Duration.ofSeconds(2));

    simulation.stopLeader();
    world.run(DEADLINE);

    assertThat(puts.goodput(run(Duration.ofSeconds(3)))).isCloseTo(PUTS, withinPercentage(15));
  }

  /** The attempts that a node has admitted, and answered after more than half a second. */
  private long slowAttempts() {
    int quick =
        (int)
            IntStream.range(1, LatencyHistogram.BUCKETS)
                .filter(bucket -> LatencyHistogram.bound(bucket) <= 0.5)
                .count();
    return simulation.counters().stream()
        .flatMap(
            counters -> Stream.ofNullable(counters.totals().latencies().get(CallKind.SHORT_WRITE)))
        .mapToLong(times -> times.count() - times.upTo(quick))
        .sum();
  }

  private KvLock lock(Application holder) {
    List<KvLock> locks = new ArrayList<>();
    LockOptions options = LockOptions.key("b+lock").ttl(Duration.ofSeconds(5));
    holder.host.run(() -> holder.expect(holder.client.async().lock(options), locks::add));
    simulation.await("the lock", () -> !locks.isEmpty());
    return locks.get(0);
  }

  private Span run(Duration time) {
    long from = world.now();
    world.run(time);
    return new Span(from, world.now());
  }
}
