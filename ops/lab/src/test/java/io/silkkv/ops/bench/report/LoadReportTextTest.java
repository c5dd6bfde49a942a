package io.silkkv.ops.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.page.Unit;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoadReportTextTest {

  @Test
  void columnsAreAlignedAndEveryFigureHasItsUnit() {
    List<String> lines = SyntheticRun.text(SyntheticRun.burst(), 200).lines().toList();

    assertThat(lines.get(0)).isEqualTo("burst: one round");
    String header = lines.get(2);
    assertThat(header).contains("system", "op", "p50", "p99.99", "bad s", "stalled", "errors");
    for (int row = 3; row < 3 + SyntheticRun.ENGINES.size() * 2; row++) {
      assertThat(lines.get(row)).hasSameSizeAs(header).matches(".*[0-9](us|ms|s) .*");
    }
  }

  @Test
  void noWidthBreaksALineOrLosesAFigure() {
    RunReport report = SyntheticRun.cluster();
    String p9999 = Unit.MICROS.text(report.rows().get(0).figure(Metric.P9999_US).value());
    for (int width = 50; width <= 200; width++) {
      String text = SyntheticRun.text(report, width);

      int fits = width;
      assertThat(text.lines().filter(line -> !line.contains(": ")))
          .allMatch(line -> line.length() <= fits);
      assertThat(text).contains(p9999);
    }
  }

  @Test
  void anInvalidRunIsMarkedInEveryRowAndExplainedOnce() {
    String text = SyntheticRun.text(SyntheticRun.cluster(), 100);

    assertThat(text.lines().filter(line -> line.startsWith("INVALID rheakv  "))).isNotEmpty();
    assertThat(text.lines().filter(line -> line.startsWith("rheakv"))).isEmpty();
    assertThat(text).containsOnlyOnce("INVALID rheakv: the generator fell behind");
    assertThat(text).startsWith("put: medians of 3 rounds");
  }
}
