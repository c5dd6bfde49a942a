package io.silkkv.ops.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class WindowsTest {
  private static final long MILLI = 1_000_000;

  private final Windows windows = new Windows();

  @Test
  void aStallThatTheWholeRunHidesShowsInItsWindow() {
    for (int second = 0; second < 60; second++) {
      // Neither of these two is a hundredth of ten seconds.
      add(second, second == 19 || second == 20 ? 8 : 0);
    }
    assertThat(windows.worstP99()).isBetween(495 * MILLI, 505 * MILLI);
  }

  @Test
  void slowCallsThatLieApartDoNot() {
    for (int second = 0; second < 60; second++) {
      add(second, second % 10 == 0 ? 8 : 0);
    }
    assertThat(windows.worstP99()).isLessThan(2 * MILLI);
  }

  @Test
  void aShortRunIsOneWindow() {
    assertThat(windows.worstP99()).isZero();
    add(0, 8);
    assertThat(windows.worstP99()).isGreaterThan(495 * MILLI);
  }

  private void add(int second, int slowOfAHundred) {
    Histogram latencies = SecondCell.newTotal();
    latencies.recordValueWithCount(MILLI, 100 - slowOfAHundred);
    latencies.recordValueWithCount(500 * MILLI, slowOfAHundred);
    windows.add(second, latencies);
  }
}
