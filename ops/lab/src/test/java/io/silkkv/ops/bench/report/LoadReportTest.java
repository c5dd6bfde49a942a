package io.silkkv.ops.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.page.Chart;
import io.silkkv.ops.page.JsonNumbers;
import io.silkkv.ops.page.Line;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class LoadReportTest {

  @Test
  void thePageFetchesNothing() {
    String page = SyntheticRun.page(SyntheticRun.burst());

    // The library names its home in a comment.
    assertThat(page.replace("/*! https://github.com/leeoniya/uPlot", ""))
        .doesNotContain("http:", "https:", "src=", "href=", "url(", "@import", "fetch(", "//cdn");
  }

  @Test
  void everyChartShowsEverySystem() {
    List<Chart> charts = charts(SyntheticRun.page(SyntheticRun.burst()));

    // Two operations, throughput, and the bandwidth of the two systems that tell.
    assertThat(charts).hasSize(5);
    for (Chart latency : charts.subList(0, 2)) {
      assertThat(latency.lines())
          .extracting(Line::name)
          .containsExactlyElementsOf(
              SyntheticRun.ENGINES.stream().map(SyntheticRun.Behavior::name).toList());
      assertThat(latency.shade()).hasSize(180);
    }
  }

  @Test
  void whatTheSchedulerWorksByLiesOverTheBandwidth() {
    List<Chart> charts = charts(SyntheticRun.page(SyntheticRun.burst()));

    assertThat(charts.get(3).lines())
        .extracting(Line::name)
        .containsExactly("client", "flush", "l0", "deep", "limit each way");
    assertThat(charts.get(4).lines())
        .filteredOn(line -> line.style() == Line.Style.DASHED)
        .extracting(Line::name)
        .containsExactlyInAnyOrder("T", "C", "I", "floors");
  }

  @Test
  void aDotMarksEveryBadSecond() {
    RunReport report = SyntheticRun.burst();
    double bad =
        report.rows().stream()
            .filter(row -> row.op().equals("put"))
            .mapToDouble(row -> row.figure(Metric.BAD_SECONDS).value())
            .sum();

    assertThat(bad).isGreaterThan(20);
    assertThat(charts(SyntheticRun.page(report)).get(0).lines())
        .flatExtracting(Line::marks)
        .hasSize((int) bad);
  }

  @Test
  void namesAndValuesFromOutsideCannotBecomeMarkup() {
    String hostile = "</script><script>alert('1')</script>\"&";
    Measurement one =
        new SyntheticRun(5)
            .measure(
                new SyntheticRun.Behavior(hostile, 2_000, 7, 2, true),
                hostile,
                1,
                SyntheticRun.bursts(30));
    one = SyntheticRun.spoiled(one, hostile);
    RunReport report = Rounds.report(hostile, hostile, SyntheticRun.machine(null), List.of(one));

    String page = SyntheticRun.page(report);

    assertThat(page).doesNotContain("<script>alert").contains("&lt;script&gt;alert");
    assertThat(charts(page)).hasSize(4);
  }

  @Test
  void invalidRowsAreMarkedAndTheirReasonsStandBelow() {
    String page = SyntheticRun.page(SyntheticRun.cluster());

    assertThat(page)
        .contains("Some figures must not be quoted")
        .contains("rheakv: the generator fell behind")
        .contains("round 3: put failed: &lt;timed out&gt; after 30 s")
        .contains("rheakv · INVALID");
    assertThat(SyntheticRun.page(SyntheticRun.burst())).doesNotContain("must not be quoted");
  }

  @Test
  void roundsAreShownAsMedianWithTheirRange() {
    String page = SyntheticRun.page(SyntheticRun.cluster());

    assertThat(charts(page).get(0).lines())
        .hasSize(3)
        .noneMatch(line -> line.min().equals(line.max()));
    assertThat(page).contains("Lines are the median of 3 rounds, bands their range.");
  }

  @Test
  void aRunOfHoursStaysAPageAndSaysWhatAPointStandsFor() {
    Measurement one =
        new SyntheticRun(9)
            .measure(SyntheticRun.ENGINES.get(0), "burst", 1, SyntheticRun.bursts(7_200));
    RunReport report = Rounds.report("c", "s", SyntheticRun.machine(null), List.of(one));

    String page = SyntheticRun.page(report);

    assertThat(page.length()).isLessThan(400_000);
    assertThat(page).contains("put: p99 of the worst second of every 12");
    assertThat(charts(page)).isNotEmpty();
  }

  @Test
  void aSystemThatDoesNotTellClassesIsShownAsTheOperatingSystemCountsIt() {
    Measurement one =
        new SyntheticRun(11)
            .measure(SyntheticRun.ENGINES.get(0), "burst", 1, SyntheticRun.bursts(30));
    one.seconds().io().put("disk-read", Collections.nCopies(30, 5e6));
    one.seconds().io().put("disk-write", Collections.nCopies(30, 50e6));

    String page =
        SyntheticRun.page(Rounds.report("c", "s", SyntheticRun.machine(null), List.of(one)));

    assertThat(page)
        .contains("rocksdb: bandwidth of its process", "What the operating system counted")
        .contains("\"css\":\"io-disk-write");
  }

  @Test
  void aRunWithoutASecondIsAPageWithoutCharts() {
    Measurement one =
        new SyntheticRun(9)
            .measure(SyntheticRun.ENGINES.get(0), "burst", 1, SyntheticRun.bursts(1));
    RunReport full = Rounds.report("c", "s", SyntheticRun.machine(null), List.of(one));
    RunReport report =
        new RunReport("c", "s", full.machine(), full.systems(), full.rows(), List.of());

    assertThat(SyntheticRun.page(report)).doesNotContain("<figure").contains("rocksdb");
  }

  /** In the order of the page. */
  private static List<Chart> charts(String page) {
    return Pattern.compile("<script type=\"application/json\">(.*?)</script>")
        .matcher(page)
        .results()
        .map(data -> JsonNumbers.gson().create().fromJson(data.group(1), Chart.class))
        .toList();
  }
}
