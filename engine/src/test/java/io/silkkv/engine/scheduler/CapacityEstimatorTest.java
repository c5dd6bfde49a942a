package io.silkkv.engine.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.scheduler.CapacityEstimator.Verdict;
import org.junit.jupiter.api.Test;

/** A volume that compactions use up for hours. */
class CapacityEstimatorTest {
  private static final double POLL_NANOS = 10e6;
  private static final int SAMPLES_A_MINUTE = 6_000;
  private static final double BOUND = 200e6;

  private final CapacityEstimator share = new CapacityEstimator(BOUND, BOUND / 20, true);

  private void useUp(double capacity, int minutes) {
    for (int sample = 0; sample < minutes * SAMPLES_A_MINUTE; sample++) {
      double rate = Math.min(capacity, Math.max(0, share.left(0)));
      boolean waits = share.left(0) > capacity;
      share.follow(0, rate * POLL_NANOS / 1e9, POLL_NANOS);
      boolean windowEnds = sample % 10 == 9;
      share.judge(
          windowEnds ? (waits ? Verdict.CONGESTED : Verdict.CLEAR) : Verdict.UNKNOWN, POLL_NANOS);
    }
  }

  @Test
  void theSameLimitIsNotTriedAgainAndAgain() {
    useUp(BOUND, 60);
    assertThat(share.collisions()).as("in an hour").isBetween(1, 12);
    assertThat(share.capacity()).isBetween(0.9 * BOUND, 1.1 * BOUND);
  }

  @Test
  void aVolumeThatGrewIsFound() {
    useUp(BOUND, 60);
    useUp(2 * BOUND, 90);
    assertThat(share.capacity()).isGreaterThan(1.8 * BOUND);
  }

  @Test
  void aBandwidthThatWasMeasuredFarTooLowIsFound() {
    useUp(10 * BOUND, 15);
    assertThat(share.capacity()).isGreaterThan(8 * BOUND);
  }

  @Test
  void oneHiccupUnderALightLoadLeavesMostOfTheEstimate() {
    share.follow(0, 0.3 * BOUND * POLL_NANOS / 1e9, POLL_NANOS);
    share.judge(Verdict.CONGESTED, POLL_NANOS);
    assertThat(share.capacity()).isBetween(0.7 * BOUND, 0.9 * BOUND);
  }

  @Test
  void floorsThatOverloadTheVolumeDoNotLowerTheEstimate() {
    for (int sample = 0; sample < 100; sample++) {
      share.follow(0, BOUND * POLL_NANOS / 1e9, POLL_NANOS);
      share.judge(Verdict.CONGESTED, POLL_NANOS);
    }
    assertThat(share.capacity()).isGreaterThan(0.85 * BOUND);
  }
}
