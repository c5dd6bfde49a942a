package io.silkkv.raftsm.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SweepPacerTest {
  private static final long STEP_NANOS = 10_000_000;

  private final SweepPacer pace = new SweepPacer();
  private long now;

  private Duration restAfter(int steps, boolean behind) {
    Duration rest = Duration.ZERO;
    for (int i = 0; i < steps; i++) {
      now += rest.toNanos() + STEP_NANOS;
      rest = pace.restAfter(STEP_NANOS, now, behind);
    }
    return rest;
  }

  @Test
  void aBurstTakesAThirdOfTheThreadAtMost() {
    assertThat(restAfter(15, true)).isGreaterThan(Duration.ofNanos(2 * STEP_NANOS));
  }

  @Test
  void aLastingBacklogGetsTheWholeThreadUntilItIsGone() {
    assertThat(restAfter(200, true)).isZero();
    assertThat(restAfter(200, false)).isEqualTo(Duration.ofNanos(3 * STEP_NANOS));
  }
}
