package io.silkkv.ops.bench.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.MedianRounds;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Statistic;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GoodputTest {
  @Test
  void anOverloadIsPlottedAtTheLoadThatWasReallySent() {
    Document document =
        Goodput.of(
            MedianRounds.report("silkkv", "now", MachineFacts.read(0), List.of())
                .with(
                    List.of(
                        step(1, 200, 200, Double.NaN),
                        step(10, 1_000, 400, Double.NaN, "the load generator fell behind"),
                        step(0.5, 100, 100, 99.4))));

    assertThat(document.markdown())
        .contains(
            "| etcd | 10, not reached | 1,000 | 400 | 600 | 100 | – |",
            "| etcd | 0.5 | 100 | 100 | 0 | 100 | 99.4 |",
            "the load generator fell behind",
            "](goodput.svg)");
    assertThat(document.plots().get(0).svg()).contains(">etcd<", "d=\"M53 250L200 175L788 100\"");
  }

  /** Of a system whose capacity is 200 calls a second. */
  private static Row step(
      double times, double sent, double good, double recovered, String... invalid) {
    return new Row(
        "etcd",
        "overload-" + times,
        "put",
        1,
        List.of(invalid),
        Map.of(
            Metric.LOAD_FACTOR,
            Statistic.of(times),
            Metric.OFFERED_PER_S,
            Statistic.of(200 * times),
            Metric.SENT_PER_S,
            Statistic.of(sent),
            Metric.GOODPUT_PER_S,
            Statistic.of(good),
            Metric.FAILED_PER_S,
            Statistic.of(sent - good),
            Metric.UNKNOWN_PERCENT,
            Statistic.of(100),
            Metric.RECOVERED_PERCENT,
            Statistic.of(recovered)));
  }
}
