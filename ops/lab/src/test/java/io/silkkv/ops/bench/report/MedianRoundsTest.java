package io.silkkv.ops.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.load.data.OpKind;
import io.silkkv.ops.bench.load.data.OracleStatistics;
import io.silkkv.ops.bench.load.statistics.LoadResult;
import io.silkkv.ops.bench.load.statistics.OpStatistics;
import io.silkkv.ops.bench.load.statistics.SecondStatistics;
import io.silkkv.ops.page.Statistic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

public class MedianRoundsTest {

  @Test
  void interleavedRoundsOfASystemBecomeOneRowWithMedianAndRange() {
    RunReport report =
        report(
            measurement("a", "open", 1, 3_000_000, 1, List.of()),
            measurement("b", "open", 1, 9_000_000, 0, List.of()),
            measurement("a", "open", 2, 5_000_000, 0, List.of()),
            measurement("b", "open", 2, 7_000_000, 0, List.of()),
            measurement("a", "open", 3, 1_000_000, 1, List.of()),
            measurement("b", "open", 3, 8_000_000, 0, List.of()));

    assertThat(report.rows()).extracting(Row::system).containsExactly("a", "b");
    Row a = report.rows().get(0);
    assertThat(a.rounds()).isEqualTo(3);
    assertThat(a.statistic(Metric.P99_US)).isEqualTo(new Statistic(3_000, 1_000, 5_000));
    assertThat(report.series()).hasSize(6);
  }

  @Test
  void faultsAreAddedUpAndNotHiddenByTheMedianRound() {
    RunReport report =
        report(
            measurement("a", "open", 1, 1_000, 1, List.of()),
            measurement("a", "open", 2, 1_000, 0, List.of()),
            measurement("a", "open", 3, 1_000, 0, List.of()));

    assertThat(report.rows().get(0).statistic(Metric.ERRORS)).isEqualTo(new Statistic(1, 0, 1));
    assertThat(report.rows().get(0).statistic(Metric.ORACLE_MISMATCHES).value()).isEqualTo(3);
  }

  @Test
  void oneInvalidRoundMakesTheRowInvalid() {
    RunReport report =
        report(
            measurement("a", "open", 1, 1_000, 0, List.of()),
            measurement("a", "open", 2, 1_000, 0, List.of("fell behind")));

    assertThat(report.rows().get(0).invalid()).containsExactly("fell behind");
  }

  @Test
  void whatWasNotMeasuredIsUnknownAndNotZero() {
    Row row = report(measurement("a", "closed", 1, 1_000, 0, List.of())).rows().get(0);

    assertThat(row.statistic(Metric.WRITE_AMP).isKnown()).isFalse();
    assertThat(row.statistic(Metric.OFFERED_PER_S).isKnown()).isFalse();
  }

  @Test
  void theRestOfASecondAfterTheLoadIsNoSecond() {
    Measurement one = measurement("a", "open", 1, 1_000, 0, List.of());
    List<SecondStatistics> seconds = new ArrayList<>(one.load().perSecond());
    seconds.add(new SecondStatistics(3, OpKind.PUT, 0, 2, 0, 0, 0, 0));
    Measurement late = with(one, 3.02, seconds);

    assertThat(report(late).series().get(0).ops().get("put").finished())
        .containsExactly(90.0, 0.0, 60.0);
  }

  private static Measurement with(Measurement one, double length, List<SecondStatistics> seconds) {
    LoadResult load = one.load();
    return one.with(
        new LoadResult(
            load.open(),
            length,
            load.operations(),
            seconds,
            load.oracle(),
            load.invalidBecause(),
            load.firstErrors()));
  }

  private static RunReport report(Measurement... measurements) {
    return MedianRounds.report(
        "bench", "2026-11-30T00:00:00Z", SyntheticRun.MACHINE, List.of(measurements));
  }

  public static Measurement measurement(
      String system, String mode, int round, long p99, long errors, List<String> invalid) {
    return new Measurement(
        system,
        "fill",
        round,
        new LoadResult(
            mode.equals("open"),
            3,
            List.of(new OpStatistics(OpKind.PUT, 51, 50, 150, errors, 0, 500, p99, p99, p99, p99)),
            List.of(
                new SecondStatistics(0, OpKind.PUT, 100, 90, errors, 500, 1_000, 2_000),
                new SecondStatistics(2, OpKind.PUT, 50, 60, 0, 500, 1_000, 2_000)),
            new OracleStatistics(10, 1, List.of("lost")),
            invalid,
            List.of()),
        Map.of(),
        Map.of());
  }
}
