package io.silkkv.ops.chaos.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.node.sim.ClusterSimulation;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("system")
class TransactionSimulationTest {
  private static final Duration LENGTH = Duration.ofMinutes(1);

  @RegisterExtension final Seeded seeded = new Seeded();

  @Test
  void transactionsAreStrictlySerializableAndBackedUpWholeInOneGroupAndInThree() {
    Long repeated = Long.getLong("silkkv.simulate");
    long first = repeated == null ? seeded.random().nextLong(1L << 40) : repeated;
    for (long seed = first; seed < first + (repeated == null ? 2L * Rounds.of(4) : 1); seed++) {
      var outcome =
          ClusterSimulation.run(
              seed,
              LENGTH,
              TransactionSimulation.variant(seed),
              repeated == null ? null : System.out::println);
      assertThat(outcome.findings()).as("seed %d; see .github/simulation.md", seed).isEmpty();
    }
  }
}
