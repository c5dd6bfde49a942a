package io.silkkv.ops.bench.report;

import io.silkkv.ops.bench.load.statistics.LoadResult;
import io.silkkv.ops.bench.load.statistics.OpStatistics;
import java.util.Comparator;

/** Whether a system holds a rate of peaks, from the best outcome to the worst. */
public enum RateVerdict {
  HELD("held"),
  /** The tail kept its limit, but the rounds were too few to show a {@link BacklogTrend}. */
  UNPROVEN("too few cycles"),
  /** The tail kept its limit, but only by putting compactions off. */
  RISING("backlog rising"),
  SLOW("over the limit"),
  FAILED("calls failed");

  private final String text;

  RateVerdict(String text) {
    this.text = text;
  }

  /** Of the system and workload of a row, with all their operations. */
  public static RateVerdict of(RunReport report, Row run) {
    return report.only(run.workload()).rows().stream()
        .filter(row -> row.system().equals(run.system()))
        .map(RateVerdict::of)
        .max(Comparator.naturalOrder())
        .orElseThrow();
  }

  private static RateVerdict of(Row row) {
    return of(
        row.statistic(Metric.ERRORS).value() + row.statistic(Metric.UNANSWERED).value() > 0,
        row.statistic(Metric.WORST_P99_US).value() > row.statistic(Metric.TAIL_LIMIT_US).value(),
        BacklogTrend.of(row));
  }

  /** Of a round, and the trend up to its end. */
  public static RateVerdict of(LoadResult round, double limitMillis, BacklogTrend trend) {
    return of(round.failed() > 0, round.worstMillis(OpStatistics::worstP99) > limitMillis, trend);
  }

  private static RateVerdict of(boolean failed, boolean slow, BacklogTrend trend) {
    return failed ? FAILED : slow ? SLOW : trend.verdict();
  }

  /** True if no call failed and the tail limit held. */
  public boolean keepsLimit() {
    return this != SLOW && this != FAILED;
  }

  @Override
  public String toString() {
    return text;
  }
}
