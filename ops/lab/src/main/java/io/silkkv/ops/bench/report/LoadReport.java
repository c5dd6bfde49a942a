package io.silkkv.ops.bench.report;

import io.silkkv.ops.bench.report.MachineFacts.DeviceFacts;
import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Sheet;
import io.silkkv.ops.page.Unit;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The figures of a {@link RunReport}, workload by workload. The page also has their charts. */
public final class LoadReport {
  private LoadReport() {}

  /** With all workloads in every form. */
  public static Document of(RunReport report) {
    return of(new Document(), report, workload -> true);
  }

  /**
   * Appends to a document, and returns it.
   *
   * @param printed the workloads that every form has; the page has all
   */
  public static Document of(Document document, RunReport report, Predicate<String> printed) {
    for (String workload : report.workloads()) {
      Document part = workload(report, new WorkloadView(report, workload));
      if (printed.test(workload)) {
        document.append(part);
      } else {
        document.appendToPage(part);
      }
    }
    return document.framed(() -> RunFacts.lead(report), () -> RunFacts.appendix(report));
  }

  private static Document workload(RunReport report, WorkloadView view) {
    DeviceFacts device = report.machine().device();
    Charts charts = new Charts(view);
    boolean seen = view.seconds().total() > 0;
    Document part = new Document();
    part.heading(
        view.workload()
            + (view.rounds() > 1 ? ": medians of " + view.rounds() + " rounds" : ": one round"));
    part.onPage(() -> seen ? charts.ribbon() : "").table(latencies(view));
    if (seen) {
      view.operations().forEach(op -> part.onPage(() -> charts.latency(op)));
      part.onPage(charts::rate)
          .onPage(
              () -> charts.bandwidths(device == null ? Double.NaN : device.limitBytesPerSecond()))
          .onPage(() -> charts.backlog("Debt", Backlog::debt))
          .onPage(() -> charts.backlog("Level 0", Backlog::levelZero));
    }
    part.table(costs(view)).table(backlogs(view));
    for (String system : view.systems()) {
      Row row = view.worstRow(system, unused -> 0.0);
      if (row.figure(Metric.TAIL_LIMIT_US).isKnown()) {
        part.paragraph(
            system
                + ": "
                + Hold.of(report, row)
                + ". "
                + (report.hasIdleDisk(row) ? RunReport.IDLE_DISK : ""));
      }
    }
    return part.onPage(() -> RunFacts.generator(view));
  }

  /** Operation by operation, because systems are compared and operations are not. */
  private static Sheet latencies(WorkloadView view) {
    List<Metric> metrics = measured(Metric.Scope.OPERATION, view.rows());
    Sheet sheet =
        new Sheet(2, Stream.concat(Stream.of("system", "op"), metrics.stream().map(Metric::title)));
    for (String op : view.operations()) {
      view.rows().stream()
          .filter(row -> row.op().equals(op))
          .forEach(row -> sheet.row(row.system(), op, cells(row, metrics)));
    }
    return sheet;
  }

  private static Sheet costs(WorkloadView view) {
    List<Metric> metrics = measured(Metric.Scope.RUN, view.rows());
    Sheet sheet =
        new Sheet(1, Stream.concat(Stream.of("system"), metrics.stream().map(Metric::title)));
    view.systems()
        .forEach(system -> sheet.row(system, cells(view.worstRow(system, unused -> 0.0), metrics)));
    return sheet;
  }

  private static List<Metric> measured(Metric.Scope scope, List<Row> rows) {
    return Stream.of(Metric.values())
        .filter(
            metric ->
                metric.scope() == scope
                    && rows.stream().anyMatch(row -> row.figure(metric).isKnown()))
        .toList();
  }

  private static List<Cell> cells(Row row, List<Metric> metrics) {
    return metrics.stream()
        .map(metric -> metric == Metric.P99_US ? row.cell(metric).spelledOut() : row.cell(metric))
        .toList();
  }

  /** The largest replica at the end of each peak and each valley. */
  private static Sheet backlogs(WorkloadView view) {
    Sheet sheet =
        new Sheet(
            2, "system", "round", "debt, peak", "debt, valley", "level 0, peak", "level 0, valley");
    for (String system : view.systems()) {
      for (Series round :
          view.rounds(system).stream().filter(one -> one.backlog().isKnown()).toList()) {
        Map<Metric, Double> figures = round.backlog().figures();
        sheet.row(
            system,
            round.round(),
            Stream.of(
                    Metric.DEBT_BYTES_PEAK,
                    Metric.DEBT_BYTES_END,
                    Metric.LEVEL0_BYTES_PEAK,
                    Metric.LEVEL0_BYTES_END)
                .map(metric -> Unit.BYTES.text(figures.getOrDefault(metric, Double.NaN)))
                .toList());
      }
    }
    return sheet;
  }
}
