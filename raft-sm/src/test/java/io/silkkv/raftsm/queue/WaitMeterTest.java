package io.silkkv.raftsm.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WaitMeterTest {
  private final WaitMeter meter = new WaitMeter(0);

  @Test
  void countsSumsAndRemembersTheLongest() {
    meter.add(30, 100);
    meter.add(50, 200);
    meter.add(-5, 300);
    assertThat(meter.statistics(400)).isEqualTo(new Waits(3, 80, 50));
  }

  @Test
  void aPeakIsForgottenAfterTwentySecondsAndNotBeforeTen() {
    meter.add(70, seconds(9));
    assertThat(meter.statistics(seconds(18)).longestNanos()).isEqualTo(70);
    assertThat(meter.statistics(seconds(29)).longestNanos()).isZero();
    assertThat(meter.statistics(seconds(29)).totalNanos()).isEqualTo(70);
  }

  @Test
  void aLongSilenceForgetsEverythingAtOnce() {
    meter.add(70, seconds(1));
    assertThat(meter.statistics(seconds(100)).longestNanos()).isZero();
  }

  private static long seconds(int seconds) {
    return TimeUnit.SECONDS.toNanos(seconds);
  }
}
