package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class FoundingSimulationTest {
  @RegisterExtension final Seeded seeded = new Seeded();

  @Test
  void nodesOfDifferentFoundingsExchangeNothingAndTheMajorityGoesOn() {
    Long repeated = Long.getLong("silkkv.simulate");
    if (repeated != null) {
      assertThat(FoundingSimulation.run(repeated, System.out::println).findings()).isEmpty();
      return;
    }
    // A run in which the old node is back too early founds nothing, and does not count.
    for (int founded = 0; founded < Rounds.of(16); ) {
      long seed = seeded.random().nextLong(1L << 40);
      var outcome = FoundingSimulation.run(seed, null);
      assertThat(outcome.findings()).as("seed %d; see .github/simulation.md", seed).isEmpty();
      founded += outcome.foundedAgain() ? 1 : 0;
    }
  }
}
