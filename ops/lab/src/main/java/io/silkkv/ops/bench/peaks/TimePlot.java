package io.silkkv.ops.bench.peaks;

import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.OpSeries;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.report.Series;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.page.Axis;
import io.silkkv.ops.page.Plot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The p99 of each second of the valid runs, above the bandwidths that SilkKV scheduled by. */
final class TimePlot {
  private static final List<String> BANDWIDTHS =
      List.of("T: the disk's total", "C: clients and replication", "I: left for background work");

  private TimePlot() {}

  static Plot of(RunReport report, String file) {
    List<Plot.Trace> millis = new ArrayList<>();
    List<Plot.Trace> bandwidths = new ArrayList<>();
    for (Row run : Loads.of(report).where(row -> row.valid() && row.op().equals("put")).rows()) {
      List<Series> rounds = report.rounds(run);
      millis.add(
          trace(
              SystemFacts.title(run.system()),
              rounds,
              1e3,
              round ->
                  Optional.ofNullable(round.ops().get("put"))
                      .map(OpSeries::p99)
                      .orElse(List.of())));
      for (String label :
          run.system().equals(SilkVariants.DEFAULTS) ? BANDWIDTHS : List.<String>of()) {
        bandwidths.add(
            trace(
                label,
                rounds,
                1e6,
                round -> round.io().getOrDefault(label.substring(0, 1), List.of())));
      }
    }
    Axis time = Axis.linear("Seconds", Plot.values(millis, Plot.Point::x));
    Axis rates =
        Axis.linear(
            "MB/s of reads and writes; the mean of SilkKV's nodes",
            Plot.values(bandwidths, Plot.Point::y));
    return new Plot(
        file,
        "The p99 of puts over time, and how the scheduler shares the disk",
        1,
        List.of(
            new Plot.Panel(
                time, Axis.decades("Milliseconds", Plot.values(millis, Plot.Point::y)), millis),
            new Plot.Panel(time, rates, bandwidths)));
  }

  /** Cuts or pads the values of each round to its length, so that all traces stay in step. */
  private static Plot.Trace trace(
      String name, List<Series> rounds, double unit, Function<Series, List<Double>> figure) {
    List<Plot.Point> points = new ArrayList<>();
    for (Series round : rounds) {
      List<Double> values = figure.apply(round);
      for (int second = 0; second < round.offered().size(); second++) {
        points.add(
            new Plot.Point(
                points.size(),
                second < values.size() ? values.get(second) / unit : Double.NaN,
                Plot.Mark.NONE));
      }
    }
    return new Plot.Trace(name, true, points);
  }
}
