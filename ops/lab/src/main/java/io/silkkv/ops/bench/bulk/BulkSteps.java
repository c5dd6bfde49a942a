package io.silkkv.ops.bench.bulk;

import io.silkkv.ops.bench.cluster.BulkCommands;
import io.silkkv.ops.bench.cluster.Contestant;
import io.silkkv.ops.bench.cluster.Event;
import io.silkkv.ops.bench.cluster.LoadStep;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.report.LoadReport;
import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.scenario.Step;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Sheet;
import io.silkkv.ops.page.Unit;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * The real bulk commands, one after the other, under live traffic.
 *
 * @param calmSeconds how long live traffic runs alone
 * @param options for ingest and backup
 */
public record BulkSteps(int callsPerSecond, int calmSeconds, int nice, List<String> options) {
  /**
   * @param putsBytes size of the file that is loaded by puts: once to warm up, once measured
   */
  public List<Step<Contestant, Measurement>> all(long ingestBytes, long putsBytes) {
    Words load = commands -> List.of("load", "--foreground", commands.file("puts", putsBytes));
    return List.of(
        step("warm-up", putsBytes, load).unreported(),
        step("puts", putsBytes, load),
        alone("settling").unreported(),
        step(
            "ingest",
            ingestBytes,
            commands ->
                bulk(
                    "load",
                    "--ingest",
                    "--temp-dir=" + commands.site().directory(),
                    commands.file("ingest", ingestBytes))),
        step(
            "backup",
            ingestBytes + putsBytes,
            commands -> bulk("backup", commands.site().directory().resolve("backups").toString())),
        // Last, because a baseline with a busy JIT would flatter the rest.
        alone("alone"));
  }

  /** Makes a command's input, and returns its words. */
  @FunctionalInterface
  private interface Words {
    List<String> of(BulkCommands commands) throws IOException;
  }

  private List<String> bulk(String... words) {
    return Stream.concat(Stream.of(words), options.stream()).toList();
  }

  private LoadStep alone(String name) {
    return new LoadStep(name, Drive.steady(ClusterOp.MIXED, callsPerSecond, calmSeconds));
  }

  private LoadStep step(String name, long bytes, Words command) {
    Event event =
        cluster -> {
          BulkCommands commands =
              new BulkCommands(cluster.site(), cluster.system().endpoints(), nice);
          List<String> words = command.of(commands);
          return () -> {
            BulkCommands.Done done = commands.run(words);
            cluster.note(Metric.BULK_BYTES_PER_S, bytes / done.seconds());
            cluster.note(Metric.COMMAND_RSS_BYTES, (double) done.peakRssBytes());
            cluster.note(
                Metric.NODE_RSS_BYTES,
                cluster.system().pids().stream()
                    .mapToDouble(BulkCommands::peakRssBytes)
                    .max()
                    .orElse(0));
          };
        };
    return new LoadStep(name, Drive.steady(ClusterOp.MIXED, callsPerSecond, 1), event, 0, 0);
  }

  public static Result result(Bench bench, List<Measurement> phases) {
    RunReport report = bench.report(null, phases);
    Sheet table = table(report, "puts", "ingest", "backup", "alone");
    return Result.of(report, LoadReport.of(new Document().table(table), report, workload -> false));
  }

  /** The rate of each command, without what it costs other clients. */
  public static Sheet rates(RunReport report) {
    return table(report, "puts", "ingest", "backup").firstColumns(3);
  }

  /** Its first three columns do not depend on how punctual the live traffic was. */
  private static Sheet table(RunReport report, String... phases) {
    Sheet sheet =
        new Sheet(
            1,
            "Phase",
            "MiB/s",
            "To a load by puts",
            "Get p99, ms",
            "Put p99",
            "Failed",
            "Command RSS",
            "Node RSS");
    Loads loads = Loads.of(report);
    for (String phase : phases) {
      Loads own = loads.only(SilkVariants.DEFAULTS, phase);
      double rate = own.figure(Metric.BULK_BYTES_PER_S);
      sheet.row(
          phase.equals("alone") ? "no command" : phase,
          Cell.number(rate / (1 << 20)),
          Cell.number(
              rate / loads.only(SilkVariants.DEFAULTS, "puts").figure(Metric.BULK_BYTES_PER_S)),
          Stream.of("get", "put")
              .map(op -> own.where(row -> row.op().equals(op)).millis(Metric.P99_US))
              .toList(),
          own.failed(),
          Unit.BYTES.text(own.figure(Metric.COMMAND_RSS_BYTES)),
          Unit.BYTES.text(own.figure(Metric.NODE_RSS_BYTES)));
    }
    return sheet;
  }
}
