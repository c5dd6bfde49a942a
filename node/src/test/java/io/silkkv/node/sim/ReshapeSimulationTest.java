package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReshapeSimulationTest {
  @RegisterExtension final Seeded seeded = new Seeded();

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void splitsAndMergesSurviveAPowerCutAtEveryStep(int nodes) {
    assertThat(ReshapeSimulation.run(seeded.random().nextLong(), nodes, nodes * Rounds.stride()))
        .isEmpty();
  }
}
