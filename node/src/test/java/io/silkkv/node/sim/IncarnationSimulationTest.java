package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.node.cluster.incarnation.FirstStart;
import io.silkkv.raftsm.sim.World;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class IncarnationSimulationTest {
  @RegisterExtension final Seeded seeded = new Seeded();

  @ParameterizedTest
  @EnumSource
  void thereIsNeverASecondClusterBesideTheData(IncarnationSimulation.Story story) {
    Long repeated = Long.getLong("silkkv.simulate");
    if (repeated != null) {
      assertThat(IncarnationSimulation.run(repeated, story, System.out::println)).isEmpty();
      return;
    }
    for (int round = 0; round < Rounds.of(16); round++) {
      long seed = seeded.random().nextLong(1L << 40);
      assertThat(IncarnationSimulation.run(seed, story, null))
          .as("seed %d; see .github/simulation.md", seed)
          .isEmpty();
    }
  }

  @Test
  void aLoneFounderThatLosesItsDiskDoesNotFoundBesideTheNodesThatJoinedIt() {
    World world = new World(seeded.seed(), line -> {});
    Layout three = Layout.manual(3, List.of(), 1, EngineOptions.DEFAULTS);
    var cluster =
        new SimulatedCluster(
            world,
            new Layout(three.nodes(), 1, three.splits(), 1, three.engine(), three.settings()));
    cluster.quiet = FirstStart.QUIET;
    assertThat(
            world.runUntil(
                () ->
                    cluster.running().size() == 3
                        && cluster.running().stream()
                            .allMatch(up -> up.maps().map().nodes().size() == 3),
                Duration.ofMinutes(2)))
        .isTrue();

    SimulatedNode founder = cluster.node("n1");
    founder.wipe();
    world.run(Duration.ofMinutes(1));

    assertThat(founder.running()).isEmpty();
    assertThat(founder.obstacle())
        .contains("has a cluster of [n1 at n1:1, n2 at n2:1, n3 at n3:1]");
  }
}
