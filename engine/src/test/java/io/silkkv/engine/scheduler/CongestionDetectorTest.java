package io.silkkv.engine.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.io.IoCounters.Direction;
import io.silkkv.engine.scheduler.CapacityEstimator.Verdict;
import org.junit.jupiter.api.Test;

class CongestionDetectorTest {
  private static final long MILLI = 1_000_000;

  private final CongestionDetector watch = new CongestionDetector();
  private long now;

  CongestionDetectorTest() {
    assertThat(watch.sample(Direction.READ, now)).isEqualTo(Verdict.UNKNOWN);
  }

  /** A window with so many requests of each kind. */
  private Verdict window(int requests, long nanos, int others, long othersNanos) {
    for (int i = 0; i < requests; i++) {
      watch.moved(Direction.READ, nanos);
    }
    for (int i = 0; i < others; i++) {
      watch.moved(Direction.READ, othersNanos);
    }
    now += 100 * MILLI;
    return watch.sample(Direction.READ, now);
  }

  @Test
  void oneSlowRequestInTenIsCongestion() {
    assertThat(window(100, MILLI / 10, 0, 0)).isEqualTo(Verdict.CLEAR);
    assertThat(window(91, MILLI / 10, 9, 20 * MILLI)).isEqualTo(Verdict.CLEAR);
    assertThat(window(80, MILLI / 10, 20, 20 * MILLI)).isEqualTo(Verdict.CONGESTED);
    assertThat(watch.sample(Direction.WRITE, now)).isEqualTo(Verdict.UNKNOWN);
  }

  /** A volume that lets nobody through for the last fifth of each tenth of a second. */
  @Test
  void fewSlowRequestsAreCongestionWhenAllStandStillMeanwhile() {
    for (int i = 0; i < 9; i++) {
      assertThat(window(1500, MILLI / 10, 11, 20 * MILLI)).isEqualTo(Verdict.CLEAR);
    }
    assertThat(window(1500, MILLI / 10, 11, 20 * MILLI)).isEqualTo(Verdict.CONGESTED);
  }

  @Test
  void pausesOfTheProcessAreNotCongestion() {
    for (int i = 0; i < 30; i++) {
      assertThat(window(1500, MILLI / 10, i % 5 == 0 ? 11 : 0, 20 * MILLI))
          .isEqualTo(Verdict.CLEAR);
    }
  }

  @Test
  void whatIsSlowDependsOnTheVolume() {
    // A disk that seeks: 12 ms a request is how it is, and not a queue.
    for (int i = 0; i < 3; i++) {
      window(50, 12 * MILLI, 0, 0);
    }
    assertThat(window(50, 14 * MILLI, 0, 0)).isEqualTo(Verdict.CLEAR);
    assertThat(window(50, 80 * MILLI, 0, 0)).isEqualTo(Verdict.CONGESTED);
  }

  @Test
  void fewRequestsTellNothingUntilASecondIsOver() {
    assertThat(window(5, 50 * MILLI, 0, 0)).isEqualTo(Verdict.UNKNOWN);
    for (int i = 0; i < 2; i++) {
      assertThat(window(5, 50 * MILLI, 0, 0)).isEqualTo(Verdict.UNKNOWN);
    }
    assertThat(window(5, 50 * MILLI, 0, 0)).as("enough together").isEqualTo(Verdict.CONGESTED);
  }

  @Test
  void aClockThatJumpsBeginsAnew() {
    window(100, MILLI, 0, 0);
    now -= 10_000 * MILLI;
    assertThat(watch.sample(Direction.READ, now)).isEqualTo(Verdict.UNKNOWN);
    assertThat(window(100, MILLI, 0, 0)).isEqualTo(Verdict.CLEAR);
  }
}
