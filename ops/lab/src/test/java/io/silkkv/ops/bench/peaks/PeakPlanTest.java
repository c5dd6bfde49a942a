package io.silkkv.ops.bench.peaks;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.cluster.Hardware;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.system.ClusterSystem;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeakPlanTest {
  /** A round has a minute and 3,000 puts, and a peer drops its old versions every five minutes. */
  @ParameterizedTest
  @CsvSource({"1000, 5", "24001, 9", "1000000, 45"})
  void aPeerTakesAllItsDataAgainAndDropsOldVersionsWithinTheMostRounds(int keys, int rounds) {
    Peaks steady = new Peaks(Peaks.STEADY, 100, 60, 1, 0, 0, 3, 45, 1.5, 250);
    var load = new ClusterLoad(1024, keys, 1, 1, null);
    var scale = new ClusterSystem.Scale(0, 0, 300, true);
    var hardware = new Hardware(Hardware.PLAIN.devices(), null, scale, 0, 0);
    var plan = new PeakPlan(null, steady, load, hardware, true, 3);

    assertThat(plan.peerRounds(steady)).isEqualTo(rounds);
  }
}
