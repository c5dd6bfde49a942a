package io.silkkv.ops.chaos.range;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.node.sim.ClusterSimulation;
import java.time.Duration;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("system")
class RangeSimulationTest {
  @RegisterExtension final Seeded seeded = new Seeded();

  @Test
  void rangeReadsViewsAndBatchesAreStrictlySerializableWhileShardsChange() {
    assertNoFinding(2 * Rounds.of(4), Duration.ofSeconds(40), RangeSimulation::variant);
  }

  @Test
  void soTheyAreOverMoreThan64Shards() {
    assertNoFinding(Rounds.of(4), Duration.ofSeconds(10), seed -> RangeSimulation.WIDE);
  }

  private void assertNoFinding(
      int seeds, Duration length, LongFunction<ClusterSimulation.Variant> variants) {
    Long repeated = Long.getLong("silkkv.simulate");
    long first = repeated == null ? seeded.random().nextLong(1L << 40) : repeated;
    for (long seed = first; seed < first + (repeated == null ? seeds : 1); seed++) {
      var outcome =
          ClusterSimulation.run(
              seed, length, variants.apply(seed), repeated == null ? null : System.out::println);
      assertThat(outcome.findings()).as("seed %d; see .github/simulation.md", seed).isEmpty();
    }
  }
}
