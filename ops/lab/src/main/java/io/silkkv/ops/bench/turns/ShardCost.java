package io.silkkv.ops.bench.turns;

import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Sheet;
import io.silkkv.ops.page.Unit;
import java.util.List;
import java.util.stream.Stream;

/** What more shards cost: each system's rates and idle cost, relative to SilkKV with one shard. */
final class ShardCost {
  private static final List<Metric> METRICS =
      List.of(Metric.OPS_PER_S, Metric.IDLE_CPU_MS, Metric.IDLE_THREADS);

  private ShardCost() {}

  /**
   * @param oneShard the system that the others are compared with
   */
  static Document of(RunReport report, String oneShard) {
    Sheet sheet =
        new Sheet(
            3,
            Stream.concat(
                Stream.of("workload", "op", "system"), METRICS.stream().map(Metric::title)));
    for (Row row : report.rows()) {
      for (Row base : Loads.of(report).only(oneShard, row.workload()).rows()) {
        if (base.op().equals(row.op()) && !base.equals(row)) {
          sheet.row(
              row.workload(),
              row.op(),
              row.system(),
              METRICS.stream()
                  .map(
                      metric ->
                          Unit.RATIO.text(row.figure(metric).value() / base.figure(metric).value()))
                  .toList());
        }
      }
    }
    return new Document().heading("Ratios to " + oneShard + " with one shard").table(sheet);
  }
}
