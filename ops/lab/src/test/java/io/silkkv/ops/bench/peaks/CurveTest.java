package io.silkkv.ops.bench.peaks;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.report.BacklogTrend;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.MedianRounds;
import io.silkkv.ops.bench.report.MedianRoundsTest;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.page.Document;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What the searches for the highest rates report. */
public class CurveTest {
  private static final String ONE = "-100/s-1000B-batch20";
  private static final String THREE = "-300/s-1000B-batch20";
  private static final String NINE = "-900/s-1000B-batch20";

  /** A round with this worst window, under a limit of 100 ms. */
  public static Measurement peak(String system, String workload, long millis, String... invalid) {
    return MedianRoundsTest.measurement(system, "open", 1, millis * 1_000_000, 0, List.of(invalid))
        .withWorkload(workload)
        .with(
            Map.of(
                Metric.CPU_IDLE_PERCENT,
                20.0,
                Metric.WORST_P99_US,
                millis * 1e3,
                Metric.TAIL_LIMIT_US,
                100e3));
  }

  private static RunReport report(Measurement... rounds) {
    return MedianRounds.report("silkkv", "now", MachineFacts.read(20_000_000), List.of(rounds));
  }

  @Test
  void aCurveMarksTheRatesThatWereNotHeld() {
    RunReport report =
        report(
            peak("silkkv", "burst" + ONE, 12).with(new BacklogTrend(1, Double.NaN).statistics()),
            peak("silkkv", "burst" + THREE, 90),
            peak("silkkv", "burst" + NINE, 95).with(new BacklogTrend(3, 40).statistics()),
            peak("etcd", "burst" + ONE, 55),
            peak("etcd", "burst" + THREE, 150),
            peak("rheakv", "burst" + THREE, 55, "late"));

    Document curve = SliceRates.of(report).document("slice.svg");

    assertThat(curve.markdown())
        .contains(
            "| SilkKV | 12 | 90 | 95 ✗ backlog rising |",
            "| etcd | 55 | 150 ✗ | – |",
            "](slice.svg)");
    assertThat(curve.plots().get(0).svg())
        .contains(">SilkKV<", ">etcd<", ">limit: 100 ms<")
        .doesNotContain("NaN");
  }

  @Test
  void aBurstShowsItsMedianTry() {
    RunReport report =
        report(
            peak("silkkv", "burst" + ONE, 150),
            peak("silkkv", "burst2" + ONE, 40),
            peak("silkkv", "burst3" + ONE, 60),
            peak("silkkv", "burst" + THREE, 80),
            peak("silkkv", "burst2" + THREE, 300),
            peak("silkkv", "burst3" + THREE, 120));

    SliceRates rates = SliceRates.of(report);

    assertThat(rates.highestBurst("silkkv")).isEqualTo("1.0");
    assertThat(rates.document("").markdown()).contains("| SilkKV | 60 (40–150) | 120 (80–300) ✗ |");
  }

  @Test
  void aSliceSaysWhatIsKnownOfASystemThatHeldNoRate() {
    RunReport report =
        report(
            peak("silkkv", "burst" + THREE, 90),
            peak("silkkv", "steady" + THREE, 150),
            peak("silkkv", "steady" + ONE, 20).with(new BacklogTrend(1, Double.NaN).statistics()),
            peak("silkkv-none", "burst" + THREE, 90),
            peak("silkkv-none", "steady" + THREE, 150),
            peak("silkkv-none", "steady" + ONE, 120),
            peak("etcd", "burst" + NINE, 300),
            peak("etcd", "burst" + THREE, 200),
            peak("rheakv", "burst" + THREE, 200, "late"));

    assertThat(SliceRates.of(report).document("").markdown())
        .contains(
            "| SilkKV | unproven | 3.0 |",
            "| SilkKV without scheduler | under 1.0 | 3.0 |",
            "| etcd | under 3.0 | under 3.0 |",
            "| RheaKV | without a valid run | without a valid run |");
  }

  @Test
  void aSliceShowsTheCostOfTheHighestSteadyRateAndTheFullestVolumeOfAll() {
    RunReport report =
        report(
            peak("etcd", "burst" + THREE, 90)
                .with(Map.of(Metric.DEVICE_AMP, 2.0, Metric.SPACE_HIGHEST, 2.5)),
            peak("etcd", "steady" + THREE, 150)
                .with(Map.of(Metric.DEVICE_AMP, 3.0, Metric.SPACE_HIGHEST, 1.5)),
            peak("etcd", "steady" + ONE, 20)
                .with(Map.of(Metric.DEVICE_AMP, 4.0, Metric.SPACE_HIGHEST, 1.2)));

    assertThat(SliceRates.of(report).document("").markdown())
        .contains("| etcd | 1.0 | 3.0 | 4.0 | – | 2.5 |", "| etcd | 20 | 150 ✗ |");
  }

  @Test
  void aTableOfRunsShowsTheStartApartAndWithholdsInvalidRuns() {
    RunReport report =
        report(
            peak("silkkv", "burst", 12),
            peak("silkkv", "burst-start", 90),
            peak("silkkv", "burst-dropped", 77, "late"),
            peak("etcd", "burst", 55, "late"));

    assertThat(PeakTable.of(report).markdown())
        .contains("| p99, ms | 12 | † |", "after the start, ms | 90 | – |", "less than a third");
  }
}
