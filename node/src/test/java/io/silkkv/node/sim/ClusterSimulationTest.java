package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ClusterSimulationTest {
  private static final Duration LENGTH = Duration.ofMinutes(3);

  @RegisterExtension final Seeded seeded = new Seeded();

  @Test
  void aClusterKeepsItsPromisesUnderFaultsAndComesToRest() {
    Long repeated = Long.getLong("silkkv.simulate");
    LongStream seeds =
        repeated == null
            ? seeded.random().longs(Rounds.of(3), 0, 1L << 40)
            : LongStream.of(repeated);
    for (long seed : seeds.toArray()) {
      var outcome =
          ClusterSimulation.run(
              seed,
              LENGTH,
              ClusterSimulation.Variant.PLAIN,
              repeated == null ? null : System.out::println);

      assertThat(outcome.findings()).as("seed %d; see .github/simulation.md", seed).isEmpty();
      assertThat(outcome.writes()).isPositive();
    }
  }
}
