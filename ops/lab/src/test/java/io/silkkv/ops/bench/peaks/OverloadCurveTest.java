package io.silkkv.ops.bench.peaks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.silkkv.ops.bench.load.data.OpKind;
import io.silkkv.ops.bench.load.statistics.LoadResult;
import io.silkkv.ops.bench.load.statistics.OpStatistics;
import io.silkkv.ops.bench.load.statistics.SecondStatistics;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.MedianRounds;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.page.Document;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OverloadCurveTest {
  @Test
  void theHighestRateLastsLongestAndTheNextLowerOneFollowsIt() {
    assertThat(OverloadSweep.steps(new Peaks(Peaks.OVERLOAD, 100, 60, 5, 0, 60, 3, 20, 1, 250)))
        .extracting(Peaks::rate, step -> step.round().seconds())
        .containsExactly(
            tuple(50.0, 180), tuple(100.0, 180), tuple(200.0, 1200), tuple(150.0, 180));
  }

  @Test
  void goodputLeavesOutTheBurstAtTheBeginningButNoStall() {
    List<Measurement> steps =
        List.of(
            step("silkkv", 400, 200, 10, 100, 120).with(Map.of(Metric.ADMITTED_US, 300e3)),
            step("silkkv", 200, 100, 100, 100, 100),
            step("etcd", 400, 200, 0, 0, 50).with(Map.of(Metric.EXITED, 1.0)));

    Document curve =
        OverloadCurve.of(
            MedianRounds.report("silkkv", "now", MachineFacts.read(0), steps), "overload.svg");

    assertThat(curve.markdown())
        .containsSubsequence(
            "| SilkKV | 2.0 | 2.0 | 2.0 | 2.0 | 900 | – | 40 | 7 |",
            "| SilkKV | 4.0 | 2.2 | 0.2 | 2.4 | 900 | 300 | 40 | 7 |",
            "| etcd, until a node exited | 4.0 | 0.5 | 0.0 | 1.0 |",
            "](overload.svg)");
    assertThat(curve.plots().get(0).svg())
        .contains(">SilkKV<", ">etcd<", "Minutes at 4.0 MB/s")
        .doesNotContain("NaN");
  }

  /**
   * Half of the calls are puts of 20 kB.
   *
   * @param answered puts a second, for each ten seconds
   */
  private static Measurement step(String system, int rate, int... answered) {
    Measurement round = CurveTest.peak(system, "overload-" + rate + "/s-1000B-batch20", 1);
    List<SecondStatistics> seconds =
        IntStream.range(0, 10 * answered.length)
            .mapToObj(
                i -> new SecondStatistics(i, OpKind.PUT, rate / 2, answered[i / 10], 0, 1, 1, 1))
            .toList();
    return round.with(
        new LoadResult(
            true,
            seconds.size(),
            List.of(calls(OpKind.PUT, rate / 2, 900, 50), calls(OpKind.GET, rate / 2, 40, 7)),
            seconds,
            round.load().oracle(),
            List.of(),
            List.of()));
  }

  private static OpStatistics calls(OpKind op, int rate, long p99Millis, int failed) {
    return new OpStatistics(op, rate, 1, 1, failed, 0, 1, p99Millis * 1_000_000, 1, 1, 1);
  }
}
