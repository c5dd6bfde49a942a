package io.silkkv.ops.bench.turns;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.page.Figure;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ShardCostTest {
  private static Row row(String system, String op, double rate, double idleCpu) {
    return new Row(
        system,
        "mixed",
        op,
        3,
        List.of(),
        Map.of(Metric.OPS_PER_S, Figure.of(rate), Metric.IDLE_CPU_MS, Figure.of(idleCpu)));
  }

  @Test
  void eachRowIsComparedWithTheSameOperationOnOneShard() {
    List<Row> rows =
        List.of(
            row("one", "put", 100, 20),
            row("one", "get", 400, 20),
            row("many", "put", 85, 25),
            row("many", "get", 300, 25));
    RunReport report = new RunReport("", "", MachineFacts.read(null), List.of(), rows, List.of());

    assertThat(ShardCost.of(report, "one").text(100))
        .containsPattern("put +many +0.85.* 1.25")
        .containsPattern("get +many +0.75.* 1.25");
  }
}
