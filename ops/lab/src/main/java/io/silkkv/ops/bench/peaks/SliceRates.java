package io.silkkv.ops.bench.peaks;

import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Sheet;
import io.silkkv.ops.page.Statistic;
import java.util.List;
import java.util.stream.Stream;

/** What the two searches of a slice have found: each system's highest burst and steady rate. */
public record SliceRates(Curve bursts, Curve steady) {
  public static SliceRates of(RunReport report) {
    return new SliceRates(Curve.of(report, Peaks.BURST), Curve.of(report, Peaks.STEADY));
  }

  /** In MB/s of puts. */
  public String highestBurst(String system) {
    return bursts.highest(system);
  }

  /** In MB/s of puts. A system that held no burst has had no steady rate, which is no higher. */
  public String highestSteady(String system) {
    boolean tried = steady.of(system).findAny().isPresent();
    return tried || bursts.highestHeld(system).isPresent()
        ? steady.highest(system)
        : bursts.highest(system);
  }

  /** The results, and then the worst window at each rate that was tried. */
  Document document(String plot) {
    Document document =
        new Document()
            .table(results())
            .table(steady.table("Steady rate"))
            .table(bursts.table("Burst"));
    return bursts.steps().isEmpty()
        ? document
        : document.paragraph(Curve.LEGEND).plot(bursts.plot(plot));
  }

  private Sheet results() {
    Sheet sheet =
        new Sheet(
            1,
            "System",
            "Highest steady rate, MB/s",
            "Highest burst, MB/s",
            "Device bytes per byte put, at that steady rate",
            "Memory with page cache, MiB",
            "Fullest volume, in multiples of the data");
    for (String system : bursts.systems()) {
      sheet.row(
          SystemFacts.title(system),
          highestSteady(system),
          highestBurst(system),
          steady
              .highestHeld(system)
              .map(step -> Cell.of(step.run().statistic(Metric.DEVICE_AMP).value(), List.of()))
              .orElse(Cell.NONE),
          Cell.count(highest(system, Metric.MEMORY_LIMIT_BYTES) / (1 << 20)),
          Cell.number(highest(system, Metric.SPACE_HIGHEST)));
    }
    return sheet;
  }

  /** Of any round of both searches. */
  private double highest(String system, Metric metric) {
    Stream<Row> runs = Stream.concat(bursts.of(system), steady.of(system)).map(Curve.Step::run);
    return Statistic.worst(runs.map(run -> run.statistic(metric).max()).toList()).value();
  }
}
