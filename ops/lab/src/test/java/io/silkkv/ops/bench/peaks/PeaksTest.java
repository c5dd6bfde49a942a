package io.silkkv.ops.bench.peaks;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.load.Phase;
import org.junit.jupiter.api.Test;

class PeaksTest {
  @Test
  void aClimbRaisesPeakAndIdlePeriodAlike() {
    assertThat(new Peaks("burst", 500, 50, 25, 10, 60, 3, 3, 1.5, 100).higher())
        .isEqualTo(new Peaks("burst", 750, 50, 37.5, 10, 60, 3, 3, 1.5, 100));
  }

  private static Peaks burst(int warmUpSeconds) {
    return new Peaks("burst", 500, 50, 25, 10, warmUpSeconds, 3, 3, 1, 100);
  }

  @Test
  void aWarmUpHasItsLengthAndEndsWithAnIdlePeriod() {
    assertThat(burst(0).warmUp()).isEmpty();
    assertThat(burst(4).warmUp()).containsExactly(new PeakPeriod(0, 4));
    assertThat(burst(4).start()).isEmpty();
    assertThat(burst(60).start()).contains(new PeakPeriod(30, 0));
    assertThat(burst(60).warmUp()).containsExactly(new PeakPeriod(20, 10));
    assertThat(burst(120).warmUp()).containsExactly(new PeakPeriod(20, 10), new PeakPeriod(50, 10));
  }

  @Test
  void aRoundSendsItsPeakAndThenItsIdlePeriod() {
    assertThat(burst(0).round().drive(500, 25).phases())
        .containsExactly(new Phase(50, 500), new Phase(10, 25));
    assertThat(burst(60).puts()).as("with two reruns").isEqualTo(6 * 25_250 / 2.0);
  }
}
