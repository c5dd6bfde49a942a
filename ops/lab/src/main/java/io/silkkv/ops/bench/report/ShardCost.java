package io.silkkv.ops.bench.report;

import io.silkkv.ops.page.Unit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What more shards cost: each system's rates and idle cost, relative to SilkKV with one shard. */
public final class ShardCost {
  private static final List<Metric> METRICS =
      List.of(Metric.OPS_PER_S, Metric.IDLE_CPU_MS, Metric.IDLE_THREADS);

  private ShardCost() {}

  /**
   * A table.
   *
   * @param oneShard the system that the others are compared with
   */
  public static String text(RunReport report, String oneShard, int width) {
    List<TextTable.Column> columns = new ArrayList<>();
    for (String name : List.of("workload", "op", "system")) {
      columns.add(new TextTable.Column(name, true));
    }
    METRICS.forEach(metric -> columns.add(new TextTable.Column(metric.title(), false)));
    TextTable table = new TextTable(3, columns);
    for (Row row : report.rows()) {
      counterpart(report, row, oneShard).ifPresent(base -> table.row(ratios(row, base)));
    }
    return "\nRatios to " + oneShard + " with one shard\n\n" + table.text(width);
  }

  private static Optional<Row> counterpart(RunReport report, Row of, String system) {
    return report.rows().stream()
        .filter(row -> row.system().equals(system) && !of.system().equals(system))
        .filter(row -> row.workload().equals(of.workload()) && row.op().equals(of.op()))
        .findFirst();
  }

  private static List<String> ratios(Row row, Row base) {
    List<String> cells = new ArrayList<>(List.of(row.workload(), row.op(), row.system()));
    for (Metric metric : METRICS) {
      cells.add(Unit.RATIO.text(row.figure(metric).value() / base.figure(metric).value()));
    }
    return cells;
  }
}
