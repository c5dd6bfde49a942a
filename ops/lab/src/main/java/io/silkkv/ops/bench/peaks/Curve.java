package io.silkkv.ops.bench.peaks;

import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.RateVerdict;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.page.Axis;
import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Plot;
import io.silkkv.ops.page.Sheet;
import io.silkkv.ops.page.Statistic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** The steps of a climb: each system's worst window against the rate of its peaks. */
public record Curve(RunReport report, List<Step> steps) {
  /** Stands below the {@link #table}s. */
  static final String LEGEND =
      "Figures are the highest p99 of any ten seconds, in ms, of puts or of gets; with a range, the median of several tries. ✗ marks a rate that was not held.";

  private static final Pattern LOAD = Pattern.compile("-(\\d+)/s-(\\d+)B(?:-batch(\\d+))?");

  /**
   * The rounds of one system at one rate. Of several tries, it is the median one.
   *
   * @param megabytes of values that a second of the peak puts
   * @param worst the worst window, in milliseconds
   */
  record Step(Row run, double megabytes, Cell worst, RateVerdict verdict) {}

  /**
   * @param name begins the names of its workloads
   */
  static Curve of(RunReport report, String name) {
    Loads puts =
        Loads.of(report)
            .where(row ->
                row.op().equals("put")
                    && row.workload().startsWith(name)
                    && !row.workload().endsWith(PeakPlan.REVERSED));
    Map<List<Object>, List<Step>> tries =
        puts.rows().stream()
            .map(run -> step(report, run))
            .collect(
                Collectors.groupingBy(
                    step -> List.of(step.run().system(), step.megabytes()),
                    LinkedHashMap::new,
                    Collectors.toList()));
    return new Curve(report, tries.values().stream().map(Curve::median).toList());
  }

  /** With the range of all tries. Of two middle ones it is the worse, so most tries are as good. */
  private static Step median(List<Step> tries) {
    Step middle =
        tries.stream()
            .sorted(Comparator.comparing(Step::verdict).thenComparing(step -> step.worst().value()))
            .toList()
            .get(tries.size() / 2);
    Statistic all = Statistic.median(tries.stream().map(step -> step.worst().value()).toList());
    Cell worst =
        Cell.range(
            new Statistic(middle.worst().value(), all.min(), all.max()), middle.worst().invalid());
    return new Step(middle.run(), middle.megabytes(), worst, middle.verdict());
  }

  private static Step step(RunReport report, Row run) {
    Matcher load = LOAD.matcher(run.workload());
    double bytes =
        load.find()
            ? Double.parseDouble(load.group(1))
                / 2
                * Double.parseDouble(load.group(2))
                * Double.parseDouble(Objects.requireNonNullElse(load.group(3), "1"))
            : Double.NaN;
    return new Step(
        run,
        bytes / 1e6,
        Loads.of(report).only(run.system(), run.workload()).millis(Metric.WORST_P99_US),
        RateVerdict.of(report, run));
  }

  List<String> systems() {
    return steps.stream().map(step -> step.run().system()).distinct().toList();
  }

  /** Of all systems, the lowest first. */
  private List<Double> rates() {
    return steps.stream().map(Step::megabytes).distinct().sorted().toList();
  }

  /**
   * Compaction that keeps up with a rate also keeps up with the lower ones, which ran too briefly
   * to show it.
   */
  private boolean isHeld(Step step) {
    return step.verdict().keepsLimit()
        && highestHeld(step.run().system())
            .filter(top -> top.megabytes() >= step.megabytes())
            .isPresent();
  }

  Stream<Step> of(String system) {
    return steps.stream().filter(step -> step.run().system().equals(system));
  }

  Optional<Step> highestHeld(String system) {
    return of(system)
        .filter(step -> step.verdict() == RateVerdict.HELD && step.worst().isKnown())
        .max(Comparator.comparingDouble(Step::megabytes));
  }

  /** The highest rate that a system held, in MB/s of puts, or else what is known of it. */
  String highest(String system) {
    return highestHeld(system)
        .map(step -> Cell.number(step.megabytes()))
        .or(() -> of(system).min(Comparator.comparingDouble(Step::megabytes)).map(Curve::unheld))
        .orElse(Cell.NONE.text());
  }

  private static String unheld(Step lowest) {
    if (!lowest.worst().isKnown()) {
      return lowest.worst().inWords();
    }
    return lowest.verdict() == RateVerdict.UNPROVEN
        ? "unproven"
        : "under " + Cell.number(lowest.megabytes());
  }

  /** The worst window of each system at each rate. */
  Sheet table(String what) {
    Sheet sheet =
        new Sheet(
            1,
            Stream.concat(Stream.of(what + ", MB/s of puts"), rates().stream().map(Cell::number)));
    for (String system : systems()) {
      sheet.row(
          SystemFacts.title(system),
          rates().stream()
              .map(rate ->
                  of(system)
                      .filter(step -> step.megabytes() == rate)
                      .findFirst()
                      .map(this::cell)
                      .orElse(Cell.NONE))
              .toList());
    }
    return sheet;
  }

  private Cell cell(Step step) {
    return step.worst()
        .with(
            isHeld(step) ? "" : step.verdict() == RateVerdict.SLOW ? " ✗" : " ✗ " + step.verdict());
  }

  /** A panel for each system: in a single one, the lines would hide each other below the limit. */
  Plot plot(String file) {
    List<Double> rates = rates();
    double limit = steps.get(0).run().statistic(Metric.TAIL_LIMIT_US).value() / 1e3;
    Plot.Trace allowed =
        new Plot.Trace(
            "limit: " + Cell.number(limit) + " ms",
            true,
            rates.stream().map(rate -> new Plot.Point(rate, limit, Plot.Mark.NONE)).toList());
    Axis across = Axis.at("MB/s of puts in a peak", true, rates.stream().mapToDouble(rate -> rate));
    Axis up =
        Axis.decades(
            "Highest p99 of any ten seconds, ms",
            DoubleStream.concat(
                DoubleStream.of(limit), steps.stream().mapToDouble(step -> step.worst().value())));
    List<Plot.Panel> panels = new ArrayList<>();
    for (String system : systems()) {
      List<Plot.Point> points =
          of(system)
              .sorted(Comparator.comparingDouble(Step::megabytes))
              .map(step ->
                  new Plot.Point(
                      step.megabytes(),
                      step.worst().value(),
                      isHeld(step) ? Plot.Mark.DOT : Plot.Mark.CROSS))
              .toList();
      panels.add(
          new Plot.Panel(
              across,
              up,
              List.of(new Plot.Trace(SystemFacts.title(system), true, points), allowed)));
    }
    return new Plot(
        file,
        "The worst window against the rate of the peak: a dot was held, a cross was not",
        2,
        panels);
  }
}
