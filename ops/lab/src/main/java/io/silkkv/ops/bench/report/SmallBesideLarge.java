package io.silkkv.ops.bench.report;

import io.silkkv.ops.page.Unit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What large operations do to small ones: the p99 of small puts and gets beside large ones and
 * scans, next to the same small operations alone, for each system of a run that measured both.
 */
public final class SmallBesideLarge {
  private static final String ALONE = "small-";
  private static final String TOGETHER = "mixed-size-";
  private static final List<String> SMALL_OPS = List.of("put", "get");

  private SmallBesideLarge() {}

  /** A table; empty when the run did not measure this. */
  public static String text(RunReport report, int width) {
    TextTable table =
        new TextTable(
            2,
            List.of(
                new TextTable.Column("system", true),
                new TextTable.Column("small op", true),
                new TextTable.Column("p99 alone", false),
                new TextTable.Column("beside large ones", false),
                new TextTable.Column("ratio", false)));
    List<String> systems = new ArrayList<>();
    report.systems().forEach(system -> systems.add(system.system()));
    boolean any = false;
    for (String op : SMALL_OPS) {
      for (String system : systems) {
        Optional<Row> alone = row(report, system, ALONE, op);
        Optional<Row> together = row(report, system, TOGETHER, op);
        if (alone.isPresent() && together.isPresent()) {
          any = true;
          double before = p99(alone.get());
          double after = p99(together.get());
          table.row(
              List.of(
                  system,
                  op,
                  Unit.MICROS.text(before),
                  Unit.MICROS.text(after),
                  Unit.RATIO.text(after / before)));
        }
      }
    }
    return any ? "\nWhat large operations and scans do to small ones\n\n" + table.text(width) : "";
  }

  private static Optional<Row> row(RunReport report, String system, String workload, String op) {
    return report.rows().stream()
        .filter(
            row ->
                row.system().equals(system)
                    && row.workload().startsWith(workload)
                    && row.op().equals(op))
        .findFirst();
  }

  private static double p99(Row row) {
    return row.figure(Metric.P99_US).value();
  }
}
