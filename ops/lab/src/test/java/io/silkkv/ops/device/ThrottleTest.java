package io.silkkv.ops.device;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ThrottleTest {
  private static final long MILLI = 1_000_000;
  private static final VolumeLimits LIMITS = new VolumeLimits(MILLI, 1_000, 10_000_000);

  private final Throttle throttle = new Throttle(-60_000 * MILLI);

  private long lastOf(int requests, int bytes) {
    return IntStream.range(0, requests)
            .mapToLong(i -> throttle.admit(bytes, LIMITS, 0))
            .max()
            .orElseThrow()
        / MILLI;
  }

  @Test
  void aShortBurstTakesOneLatencyAndALongOneMeetsTheIops() {
    assertThat(lastOf(100, 512)).isEqualTo(1);
    assertThat(lastOf(1_000, 512)).isEqualTo(1_001);
  }

  @Test
  void largeRequestsMeetTheBandwidthUntilItIsLifted() {
    assertThat(lastOf(110, 100_000)).isEqualTo(1_001);
    assertThat(throttle.admit(100_000, VolumeLimits.NONE, 5)).isEqualTo(5);
  }
}
