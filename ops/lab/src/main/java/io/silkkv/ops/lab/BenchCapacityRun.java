package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.bench.cluster.CapacityBench;
import io.silkkv.ops.bench.load.figures.Measurement;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.ResultTable;
import io.silkkv.ops.bench.report.Rounds;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.report.RunProgress;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.page.Figure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code bench cluster --capacity}: runs it, and writes what was found.
 *
 * @param dir for data and logs, kept; null is a temporary directory
 */
record BenchCapacityRun(
    Console console, CapacityBench.Plan plan, ReportFiles files, @Nullable Path dir) {
  /** Returns the exit code. */
  int run() throws IOException, InterruptedException {
    int width = ResultTable.terminalWidth(console.environment());
    RunProgress progress = new RunProgress(console.err(), console.interactive(), width);
    List<CapacityBench.Found> found = new ArrayList<>();
    new CapacityBench(console, plan, progress)
        .run(
            Launcher.ofThisProcess(),
            dir,
            one -> {
              found.add(one);
              files.write(report(found));
            });
    RunReport report = report(found);
    console.out().print(ResultTable.text(report, width));
    console.out().flush();
    return report.hasWrongReads() ? ExitCode.NOT_FOUND : ExitCode.OK;
  }

  private RunReport report(List<CapacityBench.Found> found) {
    List<Measurement> parts = found.stream().flatMap(one -> one.parts().stream()).toList();
    RunReport plain =
        Rounds.report(files.command(), files.started(), MachineFacts.read(null), parts);
    List<Row> rows = new ArrayList<>();
    for (Row row : plain.rows()) {
      Map<Metric, Figure> figures = new EnumMap<>(row.figures());
      for (CapacityBench.Found one : found) {
        Measurement part = one.parts().get(0);
        if (part.system().equals(row.system()) && part.workload().equals(row.workload())) {
          figures.put(Metric.CAPACITY_PER_S, Figure.of(one.rate()));
        }
      }
      rows.add(
          new Row(row.system(), row.workload(), row.op(), row.rounds(), row.invalid(), figures));
    }
    return new RunReport(
        plain.command(), plain.started(), plain.machine(), plain.systems(), rows, plain.series());
  }
}
