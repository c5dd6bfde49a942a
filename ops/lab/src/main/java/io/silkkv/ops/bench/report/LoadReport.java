package io.silkkv.ops.bench.report;

import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Sheet;
import io.silkkv.router.Plural;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** All statistics of a {@link RunReport}, workload by workload. */
public final class LoadReport {
  private LoadReport() {}

  /** Without the warm-ups and the rounds that were run again. */
  public static Document of(RunReport report) {
    Document document = new Document();
    for (String workload : report.workloads().stream().filter(Loads::isMeasured).toList()) {
      List<Row> rows = report.only(workload).rows();
      document
          .heading(workload + ": " + Plural.of(rows.get(0).rounds(), "round"))
          .table(table(rows));
    }
    return document;
  }

  private static Sheet table(List<Row> rows) {
    List<Metric> metrics =
        Stream.of(Metric.values())
            .filter(metric -> rows.stream().anyMatch(row -> row.statistic(metric).isKnown()))
            .toList();
    Sheet sheet =
        new Sheet(2, Stream.concat(Stream.of("system", "op"), metrics.stream().map(Metric::title)));
    // Systems are compared, and operations are not.
    rows.stream()
        .sorted(Comparator.comparing(Row::op).reversed())
        .forEach(
            row -> sheet.row(row.system(), row.op(), metrics.stream().map(row::cell).toList()));
    return sheet;
  }
}
