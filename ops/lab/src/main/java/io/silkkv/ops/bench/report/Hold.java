package io.silkkv.ops.bench.report;

import io.silkkv.ops.bench.load.figures.LoadResult;
import io.silkkv.ops.bench.load.figures.OpFigures;
import java.util.Comparator;

/** Whether a system holds a rate of peaks, from the best outcome to the worst. */
public enum Hold {
  HELD("held"),
  /** The tail kept its limit, but the rounds were too few to show a {@link BacklogTrend}. */
  UNPROVEN("too few cycles"),
  /** The tail kept its limit, but only by putting compactions off. */
  RISING("backlog rising"),
  SLOW("over the limit"),
  FAILED("calls failed");

  private final String text;

  Hold(String text) {
    this.text = text;
  }

  /** Of the system and workload of a row, with all their operations. */
  public static Hold of(RunReport report, Row run) {
    return report.only(run.workload()).rows().stream()
        .filter(row -> row.system().equals(run.system()))
        .map(Hold::of)
        .max(Comparator.naturalOrder())
        .orElseThrow();
  }

  private static Hold of(Row row) {
    return of(
        row.figure(Metric.ERRORS).value() + row.figure(Metric.UNANSWERED).value() > 0,
        row.figure(Metric.WORST_P99_US).value() > row.figure(Metric.TAIL_LIMIT_US).value(),
        BacklogTrend.of(row));
  }

  /** Of a round, and the trend up to its end. */
  public static Hold of(LoadResult round, double limitMillis, BacklogTrend trend) {
    return of(round.failed() > 0, round.worstMillis(OpFigures::worstP99) > limitMillis, trend);
  }

  private static Hold of(boolean failed, boolean slow, BacklogTrend trend) {
    return failed ? FAILED : slow ? SLOW : trend.hold();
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
