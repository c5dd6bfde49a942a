package io.silkkv.ops.bench.peaks;

import io.silkkv.ops.bench.load.Windows;
import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.page.Axis;
import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Plot;
import io.silkkv.ops.page.Sheet;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;

/** The steps of an {@link OverloadSweep}: goodput and p99 against the offered rate. */
final class OverloadCurve {
  /**
   * One system at one rate.
   *
   * @param offered MB/s of puts
   * @param windows the goodput of each ten seconds, in MB/s
   */
  private record Step(Row puts, Loads gets, double offered, List<Double> windows) {
    /** Of the second half, since a system may take the beginning as a burst. */
    DoubleSummaryStatistics settled() {
      return windows.stream().skip(windows.size() / 2).mapToDouble(x -> x).summaryStatistics();
    }

    Cell cell(double value) {
      return Cell.of(value, puts.invalid());
    }

    Cell millis(Metric latency) {
      return cell(puts.statistic(latency).value() / 1e3);
    }
  }

  private final List<String> systems;

  /** The lowest rate first. */
  private final List<Step> steps;

  private OverloadCurve(RunReport report) {
    Curve curve = Curve.of(report, Peaks.OVERLOAD);
    systems = curve.systems();
    steps =
        curve.steps().stream()
            .map(step -> step(report, step.run(), step.megabytes()))
            .sorted(Comparator.comparingDouble(Step::offered))
            .toList();
  }

  /** The table, and a plot in a file of this name. */
  static Document of(RunReport report, String file) {
    OverloadCurve curve = new OverloadCurve(report);
    return curve.steps.isEmpty()
        ? new Document()
        : new Document().table(curve.table()).plot(curve.plot(file));
  }

  private static Step step(RunReport report, Row puts, double offered) {
    List<Double> answers =
        Objects.requireNonNull(report.rounds(puts).get(0).ops().get("put")).finished();
    double megabytes = offered / puts.statistic(Metric.OFFERED_PER_S).value();
    int length = Math.min(Windows.SECONDS, answers.size());
    List<Double> windows =
        IntStream.range(0, answers.size() / length)
            .mapToObj(i -> answers.subList(i * length, (i + 1) * length))
            .map(window -> megabytes * window.stream().mapToDouble(x -> x).sum() / length)
            .toList();
    Loads gets =
        Loads.of(report).only(puts.system(), puts.workload()).where(row -> row.op().equals("get"));
    return new Step(puts, gets, offered, windows);
  }

  private List<Step> of(String system) {
    return steps.stream().filter(step -> step.puts().system().equals(system)).toList();
  }

  private Sheet table() {
    Sheet sheet =
        new Sheet(
            2,
            "System",
            "Offered, MB/s",
            "Goodput, MB/s",
            "Lowest window",
            "Highest window",
            "Put p99, ms",
            "Of admitted attempts, at most",
            "Get p99, ms",
            "Failed gets");
    for (String system : systems) {
      for (Step step : of(system)) {
        sheet.row(
            SystemFacts.title(system)
                + (step.puts().statistic(Metric.EXITED).value() > 0 ? ", until a node exited" : ""),
            Cell.number(step.offered()),
            step.cell(step.settled().getAverage()),
            step.cell(step.windows().stream().mapToDouble(x -> x).min().orElseThrow()),
            step.cell(step.settled().getMax()),
            step.millis(Metric.P99_US),
            step.millis(Metric.ADMITTED_US),
            step.gets().millis(Metric.P99_US),
            step.gets().failed());
      }
    }
    return sheet;
  }

  private Plot plot(String file) {
    double highest = steps.getLast().offered();
    List<Plot.Trace> goodput = against(step -> step.settled().getAverage());
    List<Plot.Trace> gets = against(step -> step.gets().millis(Metric.P99_US).value());
    List<Plot.Trace> time =
        traces(own ->
            own.stream()
                .filter(step -> step.offered() == highest)
                .flatMap(step -> minutes(step.windows()).stream())
                .toList());
    Axis offered = Axis.linear("Offered, MB/s of puts", Plot.values(goodput, Plot.Point::x));
    return new Plot(
        file,
        "Goodput and p99 against the offered rate",
        1,
        List.of(
            new Plot.Panel(
                offered,
                Axis.linear("Goodput, MB/s", Plot.values(goodput, Plot.Point::y)),
                goodput),
            new Plot.Panel(
                offered, Axis.decades("Get p99, ms", Plot.values(gets, Plot.Point::y)), gets),
            new Plot.Panel(
                Axis.linear(
                    "Minutes at " + Cell.number(highest) + " MB/s",
                    Plot.values(time, Plot.Point::x)),
                Axis.linear("Goodput of ten seconds, MB/s", Plot.values(time, Plot.Point::y)),
                time)));
  }

  private static List<Plot.Point> minutes(List<Double> windows) {
    return IntStream.range(0, windows.size())
        .mapToObj(
            i -> new Plot.Point((i + 1) * Windows.SECONDS / 60.0, windows.get(i), Plot.Mark.NONE))
        .toList();
  }

  /** A statistic against the offered rate. */
  private List<Plot.Trace> against(Function<Step, Double> statistic) {
    return traces(own ->
        own.stream()
            .map(step -> new Plot.Point(step.offered(), statistic.apply(step), Plot.Mark.DOT))
            .toList());
  }

  private List<Plot.Trace> traces(Function<List<Step>, List<Plot.Point>> points) {
    return systems.stream()
        .map(system -> new Plot.Trace(SystemFacts.title(system), true, points.apply(of(system))))
        .toList();
  }
}
