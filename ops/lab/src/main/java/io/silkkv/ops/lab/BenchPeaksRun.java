package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.cluster.PeakBench;
import io.silkkv.ops.bench.cluster.PeakPlan;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.PeakReport;
import io.silkkv.ops.bench.report.PeakRound;
import io.silkkv.ops.bench.report.ResultTable;
import io.silkkv.ops.bench.report.RunProgress;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.page.Unit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code bench cluster --workload}: runs it, and writes what was found.
 *
 * @param dir for logs and metrics, kept; null is a temporary directory
 */
record BenchPeaksRun(Console console, PeakPlan plan, ReportFiles files, @Nullable Path dir) {
  /** Returns the exit code. */
  int run() throws IOException, InterruptedException {
    int width = ResultTable.terminalWidth(console.environment());
    RunProgress progress = new RunProgress(console.err(), console.interactive(), width);
    List<PeakRound> rounds = new ArrayList<>();
    List<String> failures =
        new PeakBench(console, plan, progress)
            .run(
                Launcher.ofThisProcess(),
                dir,
                soFar -> {
                  rounds.clear();
                  rounds.addAll(soFar);
                  files.write(report(rounds));
                });
    RunReport report = report(rounds);
    console.out().print(heading() + PeakReport.text(report, plan.workload(), width));
    console.out().flush();
    if (!failures.isEmpty()) {
      throw new OpsException(
          ExitCode.FAULT, "not measured to the end: " + String.join("\n", failures));
    }
    return report.hasWrongReads() ? ExitCode.NOT_FOUND : ExitCode.OK;
  }

  private String heading() {
    return String.format(
        Locale.ROOT,
        "%s: %s per node, %d s of warm-up, then %d x %s\nThe median round, and the range of all\n\n",
        plan.workload(),
        Unit.BYTES_PER_SECOND.text((double) plan.limit()),
        plan.peaks().warmUpSeconds(),
        plan.peaks().rounds(),
        plan.peaks().text());
  }

  /** The rounds stand before the warm-up. */
  private RunReport report(List<PeakRound> rounds) {
    return PeakReport.of(
        files.command(),
        files.started(),
        MachineFacts.read(
            new MachineFacts.DeviceFacts("ram", "", (double) plan.limit(), Double.NaN, Double.NaN)),
        rounds.stream()
            .sorted(
                Comparator.comparing(
                    round -> !round.measurement().workload().equals(plan.workload())))
            .toList());
  }
}
