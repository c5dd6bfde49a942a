package io.silkkv.ops.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TrendTest {
  @Test
  void growthIsFoundThroughNoiseAndPeaks() {
    Random random = new Random(3);
    List<Trend.Point> points = new ArrayList<>();
    for (int second = 0; second < 3_600; second += 5) {
      double peak = second % 100 == 0 ? 1e6 : 0;
      points.add(new Trend.Point(second, 100 + second / 36.0 + random.nextInt(10) + peak));
    }
    assertThat(Trend.perHour(points).orElseThrow()).isCloseTo(100, within(5.0));
  }

  @Test
  void whatGoesUpAndDownDoesNotGrow() {
    List<Trend.Point> points = new ArrayList<>();
    for (int second = 0; second < 3_600; second += 5) {
      points.add(new Trend.Point(second, second % 60));
    }
    assertThat(Trend.perHour(points).orElseThrow()).isCloseTo(0, within(2.0));
  }

  @Test
  void aFewPointsSayNothing() {
    assertThat(Trend.perHour(List.of(new Trend.Point(0, 1), new Trend.Point(1, 2)))).isEmpty();
  }
}
