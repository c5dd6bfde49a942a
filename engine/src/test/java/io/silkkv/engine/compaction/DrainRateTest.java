package io.silkkv.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import org.junit.jupiter.api.Test;

/** The rule alone; {@link OverloadModelTest} has it at work. */
class DrainRateTest {
  @Test
  void backlogSettlesAtWhatIsWorkedOffHoweverFastThatIs() {
    for (double drainRate : new double[] {1e5, 3e6, 3e8}) {
      var backlog = new DrainRate();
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
