package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.bench.cluster.ClusterBench;
import io.silkkv.ops.bench.cluster.SilkVariants;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.ResultTable;
import io.silkkv.ops.bench.report.Rounds;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.report.RunProgress;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.report.ShardCost;
import io.silkkv.ops.bench.report.SmallBesideLarge;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.ops.page.Figure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code bench cluster}: runs it, and writes what was found.
 *
 * @param dir for data and logs, kept; null is a temporary directory
 */
record BenchClusterRun(
    Console console, ClusterBench.Plan plan, ReportFiles files, @Nullable Path dir) {

  /** Returns the exit code. */
  int run() throws IOException, InterruptedException {
    int width = ResultTable.terminalWidth(console.environment());
    RunProgress progress = new RunProgress(console.err(), console.interactive(), width);
    // Written again after each round: what was measured is not lost when a later one fails.
    RunReport report = report(measure(progress, soFar -> files.write(report(soFar))));
    console.out().print(ResultTable.text(report, width));
    console.out().print(SmallBesideLarge.text(report, width));
    if (!plan.moreShards().isEmpty()) {
      console.out().print(ShardCost.text(report, SilkVariants.DEFAULTS, width));
    }
    console.out().flush();
    return report.hasWrongReads() ? ExitCode.NOT_FOUND : ExitCode.OK;
  }

  private ClusterBench.Outcome measure(
      RunProgress progress, Consumer<ClusterBench.Outcome> finished)
      throws IOException, InterruptedException {
    Path root = dir == null ? Files.createTempDirectory("silkkv-bench-") : dir;
    ClusterBench bench = new ClusterBench(console, plan, progress);
    // Ctrl-C must not leave servers behind.
    Thread hook = new Thread(bench::close, "kill-servers");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      return bench.run(Launcher.ofThisProcess(), root, finished);
    } finally {
      bench.close();
      Runtime.getRuntime().removeShutdownHook(hook);
      if (dir == null) {
        LocalCluster.deleteTree(root);
      }
    }
  }

  private RunReport report(ClusterBench.Outcome outcome) {
    RunReport plain =
        Rounds.report(
            files.command(), files.started(), MachineFacts.read(null), outcome.measurements());
    List<Row> rows = new ArrayList<>();
    for (Row row : plain.rows()) {
      Map<Metric, Figure> figures = new EnumMap<>(row.figures());
      List<ClusterBench.FaultOutcome> faults =
          outcome.faults().stream()
              .filter(f -> f.system().equals(row.system()) && f.workload().equals(row.workload()))
              .toList();
      figures.put(
          Metric.UNAVAILABLE_MS,
          Figure.median(faults.stream().map(f -> f.figures().unavailableMillis()).toList()));
      figures.put(
          Metric.RATE_BACK_MS,
          Figure.median(faults.stream().map(f -> f.figures().rateBackMillis()).toList()));
      ClusterBench.Idle idle = outcome.idle().get(row.system());
      if (idle != null) {
        figures.put(Metric.IDLE_CPU_MS, Figure.of(idle.cpuMillisPerSecond()));
        figures.put(Metric.IDLE_THREADS, Figure.of(idle.threads()));
      }
      rows.add(
          new Row(row.system(), row.workload(), row.op(), row.rounds(), row.invalid(), figures));
    }
    return new RunReport(
        plain.command(), plain.started(), plain.machine(), plain.systems(), rows, plain.series());
  }
}
