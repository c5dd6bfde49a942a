package io.silkkv.ops.bench.peaks;

import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.RateVerdict;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Sheet;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Clusters under peaks, with a column for each run of a system, in the order in which they ran. */
final class PeakTable {

  private static final double MIB = 1 << 20;
  private static final double WANTED_IDLE_PERCENT = 100.0 / 3;

  private final RunReport report;

  /** One row of each run. */
  private final List<Row> runs;

  private final Sheet sheet;

  private PeakTable(RunReport report) {
    this.report = report;
    this.runs = Loads.of(report).rows().stream().filter(row -> row.op().equals("put")).toList();
    this.sheet =
        new Sheet(
            1,
            Stream.concat(
                Stream.of(""), runs.stream().map(run -> SystemFacts.title(run.system()))));
  }

  static Document of(RunReport report) {
    return new PeakTable(report).filled();
  }

  private Document filled() {
    line("Worst window, ms", run -> loads(run, "").millis(Metric.WORST_P99_US));
    line("p99, ms", run -> loads(run, "").millis(Metric.P99_US));
    line(
        "p99 of the first 30 s after the start, ms",
        run -> loads(run, Loads.START).millis(Metric.P99_US));
    line("Failed calls", run -> loads(run, "").failed());
    highest("Highest follower lag, entries", Metric.FOLLOWER_LAG, 1);
    line("Rounds", run -> Cell.count(run.rounds()));
    line(
        "Highest backlog after a round, MiB",
        run ->
            cell(run, run.statistic(Metric.DEBT_BYTES_END).max() / MIB)
                .with(isRising(run) ? ", rising" : ""));
    median("Flushes and compactions, MB/s", Metric.BACKGROUND_BYTES_PER_S, 1e6);
    median("Write amplification", Metric.WRITE_AMP, 1);
    median("Device bytes per byte put", Metric.DEVICE_AMP, 1);
    highest("Memory with page cache, MiB", Metric.MEMORY_LIMIT_BYTES, MIB);
    median("CPU per call, µs", Metric.CPU_PER_CALL_US, 1);
    median("Idle CPU in a peak, %", Metric.CPU_IDLE_PERCENT, 1);
    highest("Highest stolen CPU, %", Metric.CPU_STOLEN_PERCENT, 1);
    boolean scarce =
        runs.stream()
            .anyMatch(run -> run.statistic(Metric.CPU_IDLE_PERCENT).value() < WANTED_IDLE_PERCENT);
    return new Document()
        .table(sheet)
        .paragraph(runs.stream().anyMatch(report::hasIdleDisk) ? RunReport.IDLE_DISK : "")
        .paragraph(
            "Latencies are those of puts or of gets, whichever are higher."
                + (scarce
                    ? " Where less than a third of the CPU was idle, they also show waits for it."
                    : ""));
  }

  private Loads loads(Row run, String suffix) {
    return new Loads(report.rows()).only(run.system(), run.workload() + suffix);
  }

  private boolean isRising(Row run) {
    return RateVerdict.of(report, run) == RateVerdict.RISING;
  }

  private void median(String title, Metric metric, double unit) {
    line(title, run -> cell(run, run.statistic(metric).value() / unit));
  }

  private void highest(String title, Metric metric, double unit) {
    line(title, run -> cell(run, run.statistic(metric).max() / unit));
  }

  private static Cell cell(Row run, double value) {
    return Double.isNaN(value) ? Cell.NONE : Cell.of(value, run.invalid());
  }

  /** Leaves out a line that no run has measured. */
  private void line(String title, Function<Row, Cell> statistic) {
    List<Cell> cells = runs.stream().map(statistic).toList();
    if (!cells.stream().allMatch(Cell.NONE::equals)) {
      sheet.row(title, cells);
    }
  }
}
