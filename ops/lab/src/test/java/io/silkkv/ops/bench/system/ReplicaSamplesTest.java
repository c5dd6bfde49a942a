package io.silkkv.ops.bench.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.report.BacklogTrend;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.RateVerdict;
import io.silkkv.ops.bench.system.ReplicaSamples.Replica;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReplicaSamplesTest {
  /** Debt and traffic grow with what is applied. */
  private static Replica at(long applied) {
    return new Replica(
        applied, 2 * applied, 3 * applied, new BacklogTrend.Point(applied, 60, 0, 0));
  }

  private final ReplicaSamples samples =
      new ReplicaSamples(
          List.of(
              Map.of("n1", at(100)),
              Map.of("n1", at(110), "n2", at(50)),
              Map.of("n1", at(120), "n2", at(90))));

  @Test
  void theLagIsTheWidestGapTheDebtTheLargestAndTheTrafficTheMean() {
    assertThat(samples.statistics(2))
        .isEqualTo(
            Map.of(
                Metric.FOLLOWER_LAG,
                60.0,
                Metric.DEBT_BYTES_END,
                240.0,
                Metric.BACKGROUND_BYTES_PER_S,
                45.0));
    assertThat(ReplicaSamples.NONE.statistics(2).values()).allMatch(value -> value.isNaN());
  }

  @Test
  void aPeerIsBelievedButNodesThatAreSilentAreNot() {
    assertThat(ReplicaSamples.NONE.trend().verdict()).isEqualTo(RateVerdict.HELD);
    assertThat(new ReplicaSamples(List.of(Map.of())).trend().verdict())
        .isEqualTo(RateVerdict.UNPROVEN);
  }
}
