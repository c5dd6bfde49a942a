package io.silkkv.ops.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class StatisticTest {

  @Test
  void theMiddleRoundStandsForAllAndTheRangeIsKept() {
    assertThat(Statistic.median(List.of(9.0, 1.0, 2.0))).isEqualTo(new Statistic(2, 1, 9));
    assertThat(Statistic.median(List.of(4.0, 1.0, 2.0, 100.0))).isEqualTo(new Statistic(3, 1, 100));
  }

  @Test
  void roundsWithoutTheFigureDoNotCount() {
    assertThat(Statistic.median(List.of(Double.NaN, 5.0))).isEqualTo(Statistic.of(5));
    assertThat(Statistic.sum(List.of(Double.NaN, 5.0, 6.0))).isEqualTo(new Statistic(11, 5, 6));
    assertThat(Statistic.median(List.of(Double.NaN)).isKnown()).isFalse();
    assertThat(Statistic.median(List.of()).isKnown()).isFalse();
  }

  @Test
  void rangesOverlapWhenTheyShareAValue() {
    assertThat(new Statistic(2, 1, 3).overlaps(new Statistic(4, 3, 5))).isTrue();
    assertThat(new Statistic(2, 1, 3).overlaps(new Statistic(2, 2, 2))).isTrue();
    assertThat(new Statistic(2, 1, 3).overlaps(new Statistic(4, 3.1, 5))).isFalse();
    assertThat(new Statistic(4, 3.1, 5).overlaps(new Statistic(2, 1, 3))).isFalse();
  }
}
