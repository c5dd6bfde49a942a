package io.silkkv.ops.bench.turns;

import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Sheet;
import io.silkkv.ops.page.Unit;

/** The p99 of small puts and gets beside large ones and scans, and that of the small ones alone. */
final class SmallBesideLarge {
  private SmallBesideLarge() {}

  /** Empty when the run did not measure both. */
  static Document of(RunReport report) {
    Sheet sheet = new Sheet(2, "system", "small op", "p99 alone", "beside large ones", "ratio");
    Loads loads = Loads.of(report);
    for (Row alone : loads.where(row -> row.workload().startsWith("small-")).rows()) {
      for (Row beside : loads.where(row -> row.workload().startsWith("mixed-size-")).rows()) {
        if (beside.system().equals(alone.system()) && beside.op().equals(alone.op())) {
          sheet.row(
              alone.system(),
              alone.op(),
              alone.cell(Metric.P99_US),
              beside.cell(Metric.P99_US),
              Unit.RATIO.text(
                  beside.figure(Metric.P99_US).value() / alone.figure(Metric.P99_US).value()));
        }
      }
    }
    return sheet.isEmpty()
        ? new Document()
        : new Document().heading("What large operations and scans do to small ones").table(sheet);
  }
}
