package io.silkkv.ops.backup.take;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ThrottleTest {
  private long nanos;

  @Test
  void eachCallerWaitsForThoseBeforeAndIdleTimeIsLost() {
    Throttle throttle = new Throttle(1_000_000_000, () -> nanos);
    nanos += 5_000;
    assertThat(throttle.reserve(100)).isZero();
    assertThat(throttle.reserve(100)).isEqualTo(100);
    nanos += 50;
    assertThat(throttle.reserve(100)).isEqualTo(150);
  }
}
