package io.silkkv.ops.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.page.Figure;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BacklogReportTest {
  private static final double MIB = 1 << 20;

  /** Of a peak of two seconds and a valley of one. */
  private static Measurement round(int number, long p99, double debt) {
    Backlog backlog =
        new Backlog(
            2,
            Map.of("n1", List.of(0.0, MIB, 2 * MIB), "n2", List.of(0.0, debt, Double.NaN)),
            Map.of("n1", List.of(0.0, 9 * MIB, 8 * MIB)));
    return RoundsTest.measurement("a", "open", number, p99, 0, List.of())
        .with(new Measurement.Watched(new TreeMap<>(), List.of(), backlog))
        .with(backlog.figures())
        .with(Map.of(Metric.LEADER_CHANGES, 1.0));
  }

  private final RunReport report =
      Rounds.report(
          "silkkv",
          "now",
          new MachineFacts(2, 1, "", "", "", null),
          List.of(
              round(1, 4_000_000, 3 * MIB),
              round(2, 9_000_000, 5 * MIB),
              round(3, 5_000_000, 7 * MIB)));

  @Test
  void theLargestReplicaCountsAndChangesOfLeaderAddUp() {
    Row row = report.rows().get(0);

    assertThat(row.figure(Metric.DEBT_BYTES_PEAK)).isEqualTo(new Figure(5 * MIB, 3 * MIB, 7 * MIB));
    assertThat(row.figure(Metric.DEBT_BYTES_END).value()).isEqualTo(2 * MIB);
    assertThat(row.figure(Metric.LEADER_CHANGES).value()).isEqualTo(3);
  }

  @Test
  void theTextHasRangesAndEveryRoundsBacklog() {
    assertThat(SyntheticRun.text(report, 200).replaceAll(" +", " "))
        .contains("5.00ms (4.00-9.00ms)", "a 3 7.00MiB 2.00MiB 9.00MiB 8.00MiB");
  }

  @Test
  void theFileAndThePageHaveTheBacklog() {
    assertThat(ReportJson.decode(ReportJson.encode(report)).series().get(2).backlog())
        .isEqualTo(report.series().get(2).backlog());
    assertThat(SyntheticRun.page(report)).contains("Debt of the largest replica");
  }

  @Test
  void theLastRoundHasTheTrendAndCostsAreMeans() {
    RunReport run =
        Rounds.report(
            "silkkv",
            "now",
            report.machine(),
            List.of(
                round(1, 1, 0)
                    .with(new BacklogTrend(3, 0).figures())
                    .with(Map.of(Metric.DEVICE_AMP, 2.0)),
                round(2, 1, 0)
                    .with(new BacklogTrend(4, 0).figures())
                    .with(Map.of(Metric.DEVICE_AMP, 2.0)),
                round(3, 1, 0)
                    .with(new BacklogTrend(5, 30).figures())
                    .with(Map.of(Metric.DEVICE_AMP, 11.0, Metric.TAIL_LIMIT_US, 1e5))));

    assertThat(run.rows().get(0).figure(Metric.DEVICE_AMP).value()).isEqualTo(5);
    assertThat(SyntheticRun.text(run, 200)).contains("a: backlog rising");
  }
}
