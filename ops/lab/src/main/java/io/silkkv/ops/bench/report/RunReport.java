package io.silkkv.ops.bench.report;

import java.util.List;
import java.util.stream.Stream;

/**
 * Everything that is known about one call of a benchmark; the JSON file holds it all.
 *
 * @param command what was typed
 * @param started when, as ISO 8601 in UTC
 * @param machine where
 * @param systems what ran, in the order of the command line
 * @param rows the results
 * @param series the seconds behind them
 */
public record RunReport(
    String command,
    String started,
    MachineFacts machine,
    List<SystemFacts> systems,
    List<Row> rows,
    List<RoundSeries> series) {

  /** What follows from {@link #hasIdleDisk}. */
  public static final String IDLE_DISK =
      "Flushes and compactions used under a quarter of the disk, so this says nothing about the scheduler.";

  private static final double BUSY_SHARE = 0.25;

  public RunReport {
    systems = List.copyOf(systems);
    rows = List.copyOf(rows);
    series = List.copyOf(series);
  }

  /** A copy with more rows at its end. */
  public RunReport with(List<Row> more) {
    List<Row> all = Stream.concat(rows.stream(), more.stream()).toList();
    return new RunReport(command, started, machine, systems, all, series);
  }

  /** A copy with the rows of one workload. */
  public RunReport only(String workload) {
    List<Row> own = rows.stream().filter(row -> row.workload().equals(workload)).toList();
    return new RunReport(command, started, machine, systems, own, series);
  }

  /** Workloads in the order of their first row. */
  List<String> workloads() {
    return rows.stream().map(Row::workload).distinct().toList();
  }

  /** The seconds behind a row, round by round. */
  public List<RoundSeries> rounds(Row row) {
    return series.stream()
        .filter(one -> one.system().equals(row.system()) && one.workload().equals(row.workload()))
        .toList();
  }

  /** Whether any read returned what it must not. */
  public boolean hasWrongReads() {
    return rows.stream().anyMatch(row -> row.statistic(Metric.ORACLE_MISMATCHES).value() > 0);
  }

  /**
   * Whether the flushes and compactions of a row used too little of the disk for a scheduler to
   * matter.
   */
  public boolean hasIdleDisk(Row run) {
    return run.statistic(Metric.BACKGROUND_BYTES_PER_S).value()
        < BUSY_SHARE * machine.deviceBytesPerS();
  }
}
