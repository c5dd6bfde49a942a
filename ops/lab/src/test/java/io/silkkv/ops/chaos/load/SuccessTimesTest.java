package io.silkkv.ops.chaos.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SuccessTimesTest {
  private long now = 77;
  private final SuccessTimes successTimes = new SuccessTimes(() -> now);

  private static long millis(long millis) {
    return 77 + TimeUnit.MILLISECONDS.toNanos(millis);
  }

  @Test
  void countsSuccessesAndTimesWithoutOne() {
    successTimes.done(millis(100));
    successTimes.done(millis(140));
    successTimes.done(millis(2_640));
    now = millis(4_000);

    assertThat(successTimes.successes()).isEqualTo(3);
    assertThat(successTimes.gaps())
        .extracting(SuccessTimes.Gap::seconds)
        .containsExactly(2.5, 1.36);
  }

  @Test
  void theTimeAfterTheLoadIsNoGap() {
    successTimes.done(millis(100));
    now = millis(200);
    successTimes.end();
    now = millis(60_000);
    assertThat(successTimes.gaps()).isEmpty();
  }
}
