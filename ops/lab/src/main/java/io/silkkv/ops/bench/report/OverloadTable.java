package io.silkkv.ops.bench.report;

import java.util.ArrayList;
import java.util.List;

/** The steps of an overload as text, a line for each. */
public final class OverloadTable {
  private static final List<Metric> SHOWN =
      List.of(
          Metric.OFFERED_PER_S,
          Metric.SENT_PER_S,
          Metric.GOODPUT_PER_S,
          Metric.FAILED_PER_S,
          Metric.UNKNOWN_PERCENT,
          Metric.RECOVERED_PERCENT);

  private OverloadTable() {}

  /**
   * Empty without steps.
   *
   * @param width characters per line, when that is possible
   */
  public static String text(List<Row> steps, int width) {
    if (steps.isEmpty()) {
      return "";
    }
    List<TextTable.Column> columns =
        new ArrayList<>(
            List.of(new TextTable.Column("system", true), new TextTable.Column("step", true)));
    SHOWN.forEach(metric -> columns.add(new TextTable.Column(metric.title(), false)));
    TextTable table = new TextTable(2, columns);
    for (Row step : steps) {
      List<String> cells = new ArrayList<>(List.of(ResultTable.name(step), step.workload()));
      SHOWN.forEach(metric -> cells.add(metric.unit().text(step.figure(metric).value())));
      table.row(cells);
    }
    return "\noverload: calls per second\n\n" + table.text(width) + ResultTable.complaints(steps);
  }
}
