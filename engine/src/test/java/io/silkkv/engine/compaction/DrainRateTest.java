package io.silkkv.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rule alone; {@link OverloadModelTest} has it at work. */
class DrainRateTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 6})
  void backlogSettlesAtWhatIsWorkedOffHoweverFastThatIs(int windows) {
    for (double drainRate : new double[] {1e5, 3e6, 3e8}) {
      var backlog = windows == 1 ? new DrainRate() : DrainRate.damped(windows);
      double held = 0;
      double rate = 0;
      for (int update = 0; update < 4e10 / drainRate + 1_000; update++) {
        double fill = DrainRate.fill(held, 4e8, 12e8);
        assertThat(fill).isLessThan(0.6);
        rate = Math.min(4 * drainRate, backlog.rate(fill));
        held += (rate - drainRate) / 10;
        backlog.note(drainRate / 10, fill > 0 ? 0.1 : 0, 2e8);
      }
      assertThat(rate).isCloseTo(drainRate, withinPercentage(1));
      assertThat(held).isCloseTo(6e8, withinPercentage(10));
    }
  }
}
