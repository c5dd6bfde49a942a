package io.silkkv.ops.bench.capacity;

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
import io.silkkv.ops.page.Unit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The capacities of a report, and the steps of their overloads. A step whose generator fell behind
 * is shown at the rate that was really sent, and is marked.
 */
public final class Goodput {
  private Goodput() {}

  public static Document of(RunReport report) {
    // A system that gave a wrong answer is left out.
    List<Row> steps =
        report.rows().stream()
            .filter(row -> row.statistic(Metric.GOODPUT_PER_S).isKnown() && isRight(row))
            .toList();
    Document document = new Document().table(capacities(report)).table(table(steps));
    if (!steps.stream().allMatch(Row::valid)) {
      document.paragraph(
          "Where a load was not reached, the load generator fell behind and sent less. A lower `overload-cpu` slows the servers down.");
    }
    return steps.isEmpty() ? document : document.plot(plot(steps));
  }

  private static boolean isRight(Row row) {
    return !(value(row, Metric.ORACLE_MISMATCHES) > 0);
  }

  /** A late generator only adds latency, so a rate that held is valid unless a read was wrong. */
  private static Sheet capacities(RunReport report) {
    Sheet sheet =
        new Sheet(2, "System", "Load", "Calls/s", "CPU per call, µs", "Write amplification");
    for (Row row :
        Loads.of(report).where(row -> row.statistic(Metric.CAPACITY_PER_S).isKnown()).rows()) {
      sheet.row(
          SystemFacts.title(row.system()),
          row.workload().replace("capacity-", ""),
          Stream.of(Metric.CAPACITY_PER_S, Metric.CPU_PER_CALL_US, Metric.WRITE_AMP)
              .map(metric -> Cell.of(value(row, metric), isRight(row) ? List.of() : row.invalid()))
              .toList());
    }
    return sheet;
  }

  private static Sheet table(List<Row> steps) {
    Sheet sheet =
        new Sheet(
            2,
            "System",
            "Load, in capacities",
            "Sent/s",
            "Goodput/s",
            "Failed/s",
            "Of these unknown, %",
            "Successes after the overload, %");
    for (Row step : steps) {
      sheet.row(
          SystemFacts.title(step.system()),
          String.valueOf(value(step, Metric.LOAD_FACTOR)).replaceFirst("\\.0$", "")
              + (step.valid() ? "" : ", not reached"),
          Stream.of(Metric.SENT_PER_S, Metric.GOODPUT_PER_S, Metric.FAILED_PER_S)
              .map(metric -> Cell.count(value(step, metric)))
              .toList(),
          // With three digits, since 99.4 and 100 differ here.
          Stream.of(Metric.UNKNOWN_PERCENT, Metric.RECOVERED_PERCENT)
              .map(metric ->
                  step.statistic(metric).isKnown() ? Unit.digits(value(step, metric)) : Cell.NONE)
              .toList());
    }
    return sheet;
  }

  /** The rising steps of each overload, which ends with the step that shows the recovery. */
  private static Plot plot(List<Row> steps) {
    List<Plot.Trace> traces = new ArrayList<>();
    List<Plot.Point> points = new ArrayList<>();
    for (Row step : steps) {
      if (step.statistic(Metric.RECOVERED_PERCENT).isKnown()) {
        points.add(0, new Plot.Point(0, 0, Plot.Mark.NONE));
        traces.add(new Plot.Trace(SystemFacts.title(step.system()), true, List.copyOf(points)));
        points.clear();
      } else {
        double sent = value(step, Metric.SENT_PER_S) / value(step, Metric.OFFERED_PER_S);
        points.add(
            new Plot.Point(
                sent * value(step, Metric.LOAD_FACTOR),
                value(step, Metric.GOODPUT_PER_S),
                Plot.Mark.DOT));
      }
    }
    Axis across =
        Axis.linear(
            "Load that was sent, in multiples of each system's capacity",
            Plot.values(traces, Plot.Point::x));
    Axis up =
        Axis.linear("Calls per second that succeed in time", Plot.values(traces, Plot.Point::y));
    return new Plot(
        "goodput.svg",
        "Goodput against offered load",
        1,
        List.of(new Plot.Panel(across, up, traces)));
  }

  private static double value(Row step, Metric metric) {
    return step.statistic(metric).value();
  }
}
