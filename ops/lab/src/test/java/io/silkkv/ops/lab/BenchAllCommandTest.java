package io.silkkv.ops.lab;

import static io.silkkv.ops.bench.peaks.CurveTest.peak;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.silkkv.ops.OpsMain;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.bench.all.Section;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.ReportJson;
import io.silkkv.ops.bench.report.Rounds;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.report.SyntheticRun;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.ops.page.Figure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BenchAllCommandTest {
  private static final Path SAVED = Path.of("src/test/resources/bench-all");

  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  @TempDir private Path dir;

  @BeforeEach
  void makeACheckoutWithResults() throws IOException {
    Files.createDirectories(dir.resolve("docs"));
    StringBuilder manual = new StringBuilder();
    for (Section section : Section.values()) {
      manual.append(block(section.label()));
      if (!Files.exists(SAVED.resolve(section.label()))) {
        continue;
      }
      Path own = Files.createDirectories(dir.resolve("results").resolve(section.label()));
      for (String file : List.of("run.json", "report.json")) {
        Files.copy(SAVED.resolve(section.label()).resolve(file), own.resolve(file));
      }
    }
    Files.writeString(dir.resolve("docs/benchmarks.md"), manual);
    StringBuilder readme = new StringBuilder("before\n");
    for (String row : List.of("steady-rate", "burst", "lone-puts", "puts", "gets")) {
      readme.append("| " + row + " | stale | b | c | d <!-- bench all: " + row + " --> |\n");
    }
    Files.writeString(dir.resolve("README.md"), readme + "after\n");
  }

  private static String block(String name) {
    return "<!-- bench all: " + name + " -->\nstale\n<!-- end -->\n";
  }

  private Console console() {
    PrintStream out = new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
    return new Console(
        out, new PrintStream(err, true, UTF_8), false, () -> 0, Map.of("PATH", dir.toString()));
  }

  private int run(String option) {
    return OpsMain.run(
        console(),
        "bench",
        "all",
        option,
        "--checkout=" + dir,
        "--results=" + dir.resolve("results"));
  }

  private String written(String page) throws IOException {
    assertThat(run("--write-only")).as("%s", err).isEqualTo(ExitCode.OK);
    return Files.readString(dir.resolve(page));
  }

  private void change(String file, String from, String to) throws IOException {
    Files.writeString(dir.resolve(file), Files.readString(dir.resolve(file)).replace(from, to));
  }

  @ParameterizedTest
  @EnumSource(Section.class)
  void aSectionsCommandsAreAccepted(Section section) throws IOException {
    for (String program : List.of("etcd", "redis-server")) {
      assertThat(Files.createFile(dir.resolve(program)).toFile().setExecutable(true)).isTrue();
    }
    for (boolean tiny : List.of(false, true)) {
      List<String> words = new ArrayList<>(section.words(tiny));
      words.addAll(List.of("--json", "report.json"));
      assertThatNoException().isThrownBy(() -> new BenchAllCommand(console()).check(words));
    }
  }

  /** Figures of a trial, or of a command that has changed since, must not stand in the manual. */
  @ParameterizedTest
  @EnumSource(Section.class)
  void theManualShowsTheFiguresOfASectionsOwnCommand(Section section) throws IOException {
    assertThat(Files.readString(Path.of("../../docs/benchmarks.md")).replace("\\\n  ", ""))
        .contains(
            "<!-- bench all: "
                + section.label()
                + " -->\n\n```sh\nsilkkv bench "
                + String.join(" ", section.words(false))
                + "\n```");
  }

  @Test
  void eachReportBecomesATableBelowTheCommandThatRan() throws IOException {
    assertThat(written("docs/benchmarks.md"))
        .doesNotContain(block("peaks"))
        .contains(
            "2 CPUs (AMD EPYC) and 24 GiB",
            "etcd 3.4.23",
            "redis-server 7.0.15",
            "RocksDB 10.10.1.",
            "| kill -9 of the leader | 1,730 | 1,730 | 1,770 | 0 | 6,410 | 6,410 | 6,420 | 347 |",
            "| RocksDB | put | 0.027 | 0.080 | 0.19 | 0.081 | 0 | 0 |",
            "| put | etcd | † | † | † | † | – | 0 |",
            "† No valid run: fewer than 3 rounds.",
            "| scans of 100 entries, all in the block cache, two threads | 21,300 | 27,000 | 0.79 |",
            "silkkv bench transactions --seconds 1 --rounds 1 --warm-up-rounds 0\n",
            "| puts, 64 in flight | 1,120 | 55 | 108 | 0 |",
            "| hash-get | 20 fields | – | – | 48 | – | – | 0.35 |")
        .as("without its warm-up")
        .containsOnlyOnce("| etcd | put |");
  }

  @Test
  void theReadmeRepeatsFiguresAndWithholdsInvalidOnes() throws IOException {

    String readme = written("README.md");
    assertThat(readme)
        .startsWith("before\n")
        .endsWith("--> |\nafter\n")
        .isEqualTo(written("README.md"));
    assertThat(readme)
        .contains("| burst | stale | b | c | d <!--", "| puts | without a valid run |");
  }

  @Test
  void anEventHasItsFirstTimeApartFromItsMedian() throws IOException {
    change("results/eventful/report.json", "\"transfer\"", "\"kill\",\"earlier\":1");
    assertThat(written("docs/benchmarks.md"))
        .contains(
            "| kill -9 of the leader | 1,730 | 1,200 (679–1,730) | 1,770 | 0 | 6,410 | 3,210 (7.1–6,410) | 6,420 | 347 |");
  }

  @Test
  void aFaultShowsHowLatencyRecovers() throws IOException {
    Path own = Files.move(dir.resolve("results/eventful"), dir.resolve("results/faults"));
    Files.writeString(
        own.resolve("report.json"),
        """
        {"samples": [{"system": "silkkv", "event": "stalled-disk", "seconds": 8.1, "slowestMillis": 950,
          "invalid": [], "p99Micros": [11e3, 12e3, 13e3, 9e5, 9e4, 9e4, 40e3, 30e3, 21e3, 22e3, 23e3, 9e4]}]}
        """);
    assertThat(written("docs/benchmarks.md"))
        .contains("| the leader's disk stalls | SilkKV | 12 | 950 | 40 | 22 | 23 | 0 |");
  }

  @Test
  void aPlotHasADotForEachValidFigure() throws Exception {
    assertThat(written("docs/worst-windows.svg")).contains(">kill -9 of the leader<", ">10,000<");
    var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
    for (var plot : Map.of("worst-windows", 3 * 2 - 1, "engine-tails", 6 * 2).entrySet()) {
      var svg = parser.parse(dir.resolve("docs/" + plot.getKey() + ".svg").toFile());
      assertThat(svg.getElementsByTagName("circle").getLength()).isEqualTo(plot.getValue());
    }
  }

  @Test
  void aSectionThatFailedSaysSoAndOneWithoutResultsKeepsItsFigures() throws IOException {
    change("results/eventful/run.json", "\"finished\":true", "\"finished\":false");
    LocalCluster.deleteTree(dir.resolve("results/peaks"));
    assertThat(written("docs/benchmarks.md"))
        .contains("`eventful` did not run to its end", "kill -9", block("peaks"));
    assertThat(written("README.md")).contains("| burst | stale |");
  }

  @Test
  void aTornReportIsNamedAndNoPageChanges() throws IOException {
    Files.writeString(dir.resolve("results/speed/report.json"), "");
    assertThat(run("--write-only")).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(err.toString(UTF_8)).contains("speed/report.json cannot be read");
    assertThat(dir.resolve("README.md")).content().contains("stale");
  }

  @Test
  void allMissingNeedsAreToldBeforeAnythingRuns() {
    assertThat(run("--only=speed,eventful,throughput")).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(err.toString(UTF_8)).contains("eventful: etcd is not", "throughput: etcd is not");
    assertThat(dir.resolve("results/speed.old")).doesNotExist();
  }

  @Test
  void aMissingMarkerIsToldBeforeAnythingRuns() throws IOException {
    change("docs/benchmarks.md", "features -->\nstale\n<!-- end -->", "features -->");
    assertThat(run("--only=speed")).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(err.toString(UTF_8)).contains("needs the line <!-- bench all: features -->");
    assertThat(dir.resolve("results/speed.old")).doesNotExist();
  }

  @Test
  void aFailedSectionStopsNeitherTheOthersNorThePages() throws IOException {
    Path launcher = dir.resolve("silkkv");
    Files.writeString(
        launcher,
        "#!/bin/sh\n[ $2 = transactions ] || exit 70\nfor json; do :; done\ncp \"${json%/*}.old/report.json\" \"$json\"\n");
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
    System.setProperty("silkkv.launcher", launcher.toString());
    try {
      assertThat(run("--only=speed,transactions")).isEqualTo(ExitCode.FAULT);
    } finally {
      System.clearProperty("silkkv.launcher");
    }
    assertThat(err.toString(UTF_8)).contains("speed: it ended with exit code 70");
    assertThat(dir.resolve("docs/benchmarks.md"))
        .content(UTF_8)
        .containsOnlyOnce("did not run to its end")
        .contains(
            "`speed` did not",
            "| puts, 64 in flight | 1,120 |",
            String.join(" ", Section.TRANSACTIONS.words(false)));
  }

  @Test
  void aCapacityStandsBesideItsCosts() throws IOException {
    Files.move(dir.resolve("results/peaks"), dir.resolve("results/capacity"));
    change("results/capacity/report.json", "\"offered_per_s\"", "\"capacity_per_s\"");
    assertThat(written("docs/benchmarks.md")).contains("B | 32 | 2,490 | 4.1 |");
  }

  @Test
  void anOverloadIsPlottedAtTheLoadThatWasReallySent() throws IOException {
    Path own = Files.move(dir.resolve("results/peaks"), dir.resolve("results/capacity"));
    RunReport report =
        Rounds.report("silkkv", "now", MachineFacts.read(null), List.of())
            .with(
                List.of(
                    step(1, 200, 200, Double.NaN),
                    step(10, 1_000, 400, Double.NaN, "the load generator fell behind"),
                    step(0.5, 100, 100, 99.4)));
    Files.writeString(own.resolve("report.json"), ReportJson.encode(report));

    assertThat(written("docs/benchmarks.md"))
        .contains(
            "| etcd | 10, not reached | 1,000 | 400 | 600 | 100 | – |",
            "| etcd | 0.5 | 100 | 100 | 0 | 100 | 99.4 |",
            "the load generator fell behind",
            "](goodput.svg)");
    assertThat(written("docs/goodput.svg")).contains(">etcd<", "d=\"M53 250L200 175L788 100\"");
    assertThat(SyntheticRun.page(report)).contains("goodput");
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
            Metric.LOAD_FACTOR, Figure.of(times),
            Metric.OFFERED_PER_S, Figure.of(200 * times),
            Metric.SENT_PER_S, Figure.of(sent),
            Metric.GOODPUT_PER_S, Figure.of(good),
            Metric.FAILED_PER_S, Figure.of(sent - good),
            Metric.UNKNOWN_PERCENT, Figure.of(100),
            Metric.RECOVERED_PERCENT, Figure.of(recovered)));
  }

  @Test
  void theManualSaysHowLongAllSectionsTake() throws IOException {
    long hours = Math.round(Stream.of(Section.values()).mapToInt(Section::minutes).sum() / 60.0);
    assertThat(Path.of("../../docs/benchmark-method.md"))
        .content(UTF_8)
        .contains("`bench all` takes about " + hours + " hours");
  }

  /** Saves the rounds as the results of a section. */
  private void measured(Section section, Measurement... rounds) throws IOException {
    Path own = Files.createDirectories(dir.resolve("results").resolve(section.label()));
    Files.copy(SAVED.resolve("peaks/run.json"), own.resolve("run.json"));
    Files.writeString(
        own.resolve("report.json"),
        ReportJson.encode(
            Rounds.report("silkkv", "now", MachineFacts.read(null), List.of(rounds))));
  }

  @Test
  void theReadmeTakesEachRateFromTheSectionThatMeasuredItsSystem() throws IOException {
    measured(
        Section.SLICE,
        peak("silkkv", "burst-300/s-1000B-batch20", 90),
        peak("silkkv", "steady-100/s-1000B-batch20", 12),
        peak("etcd", "burst-100/s-1000B-batch20", 150));
    assertThat(written("README.md"))
        .contains(
            "| steady-rate | 1.0 | – | c | d <!-- bench all: steady-rate --> |\n",
            "| burst | 3.0 | – | c | d <!-- bench all: burst --> |\n");
    assertThat(written("docs/slice.svg")).contains(">SilkKV<", ">etcd<");

    measured(Section.SLICE_PEERS, peak("rheakv", "burst-200/s-1000B-batch20", 50));
    assertThat(written("README.md")).contains("| burst | 3.0 | – | 2.0 | – <!--");
    assertThat(written("docs/slice.svg")).doesNotContain("RheaKV");
  }

  @Test
  void peaksShowTheStartApartAndWithholdInvalidRuns() throws IOException {
    Path own = Files.move(dir.resolve("results/peaks"), dir.resolve("results/orders"));
    List<Measurement> rounds =
        List.of(
            peak("silkkv", "burst", 12),
            peak("silkkv", "burst-start", 90),
            peak("silkkv", "burst-dropped", 77, "late"),
            peak("etcd", "burst", 55, "late"));
    Files.writeString(
        own.resolve("report.json"),
        ReportJson.encode(Rounds.report("silkkv", "now", MachineFacts.read(null), rounds)));

    assertThat(written("docs/benchmarks.md"))
        .contains("| p99, ms | 12 | † |", "after the start, ms | 90 | – |", "less than a third")
        .doesNotContain("Time to catch up");
  }
}
