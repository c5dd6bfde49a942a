package io.silkkv.ops.bench.turns;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.page.Figure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SmallBesideLargeTest {
  @Test
  void eachSystemsSmallOperationsStandBesideThemselves() {
    String text =
        SmallBesideLarge.of(
                report(
                    row("silkkv", "small-1960/s", "put", 2_000),
                    row("silkkv", "mixed-size-2000/s", "put", 2_500),
                    row("silkkv", "mixed-size-2000/s", "put_large", 90_000),
                    row("silkkv-unseparated", "small-1960/s", "put", 2_100),
                    row("silkkv-unseparated", "mixed-size-2000/s", "put", 21_000)))
            .text(80);

    assertThat(text.lines().map(String::strip))
        .contains(
            "system              small op  p99 alone  beside large ones  ratio",
            "silkkv              put          2.00ms             2.50ms   1.25",
            "silkkv-unseparated  put          2.10ms             21.0ms  10.00");
  }

  @Test
  void aRunWithoutBothSaysNothing() {
    assertThat(SmallBesideLarge.of(report(row("silkkv", "put-inflight64", "put", 1))).text(80))
        .isEmpty();
  }

  private static Row row(String system, String workload, String op, double p99Micros) {
    return new Row(system, workload, op, 3, List.of(), Map.of(Metric.P99_US, Figure.of(p99Micros)));
  }

  private static RunReport report(Row... rows) {
    List<SystemFacts> systems = new ArrayList<>();
    for (Row row : rows) {
      if (systems.stream().noneMatch(known -> known.system().equals(row.system()))) {
        systems.add(new SystemFacts(row.system(), new TreeMap<>()));
      }
    }
    return new RunReport(
        "bench", "now", MachineFacts.read(null), systems, List.of(rows), List.of());
  }
}
