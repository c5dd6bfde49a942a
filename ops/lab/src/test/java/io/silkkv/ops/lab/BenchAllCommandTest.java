package io.silkkv.ops.lab;

import static io.silkkv.ops.bench.peaks.CurveTest.peak;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.OpsMain;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.bench.all.Kinds;
import io.silkkv.ops.bench.all.Pages;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.MedianRounds;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.ReportJson;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BenchAllCommandTest {
  private static final Path CHECKOUT = Path.of("../..");
  private static final String MANUAL = "docs/reference/benchmarks.md";
  private static final String ENGINE = "engine/docs/benchmarks.md";

  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  @TempDir private Path dir;

  @BeforeEach
  void makeACheckout() throws IOException {
    Files.createDirectories(dir.resolve(MANUAL).getParent());
    Files.writeString(
        dir.resolve(MANUAL),
        Stream.of("speed", "transactions", "features", "eventful", "slice")
            .map(BenchAllCommandTest::block)
            .collect(Collectors.joining()));
    Files.createDirectories(dir.resolve(ENGINE).getParent());
    Files.writeString(dir.resolve(ENGINE), block("engine"));
    StringBuilder readme = new StringBuilder("before\n");
    for (String row :
        List.of("steady-rate", "burst", "killed", "silent", "lone-puts", "puts", "gets")) {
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

  private void save(String section, String file, String text) throws IOException {
    Files.writeString(
        Files.createDirectories(dir.resolve("results").resolve(section)).resolve(file), text);
  }

  private void measured(String section, Measurement... rounds) throws IOException {
    save(
        section,
        "report.json",
        ReportJson.encode(
            MedianRounds.report("silkkv", "now", MachineFacts.read(0), List.of(rounds))));
  }

  @Test
  void everyBuiltInScenarioAndItsTrialAreAccepted() throws IOException {
    for (String program : List.of("etcd", "redis-server")) {
      assertThat(Files.createFile(dir.resolve(program)).toFile().setExecutable(true)).isTrue();
    }
    for (String name : ScenarioFile.builtIn().keySet()) {
      for (boolean trial : List.of(false, true)) {
        assertThat(Kinds.read(ScenarioFile.load(name, trial, Map.of()), console()).scenarios())
            .as(name)
            .isNotEmpty();
      }
    }
  }

  /** Statistics of a trial, or of a changed scenario, must not stand in the manual. */
  @Test
  void theManualShowsEachSectionsOwnCommandAndHowLongAllTake() throws IOException {
    String pages =
        Files.readString(CHECKOUT.resolve(MANUAL)) + Files.readString(CHECKOUT.resolve(ENGINE));
    int minutes = 0;
    for (String section : new Pages(CHECKOUT, dir).sections()) {
      assertThat(pages)
          .contains(
              "<!-- bench all: "
                  + section
                  + " -->\n\n```sh\nsilkkv bench run "
                  + section
                  + "\n```");
      minutes += Kinds.minutes(ScenarioFile.load(section, false, Map.of()));
    }
    assertThat(CHECKOUT.resolve("ops/lab/docs/method.md"))
        .content(UTF_8)
        .contains("`bench all` takes about " + Math.round(minutes / 60.0) + " hours");
  }

  @Test
  void aResultReplacesItsBlockAndItsPlotsAndOtherBlocksStay() throws IOException {
    save("speed", "block.md", "new\n");
    save("speed", "a.svg", "<svg/>");
    save("engine", "block.md", "alone\n");
    save("engine", "b.svg", "<svg/>");

    assertThat(written(MANUAL))
        .startsWith("<!-- bench all: speed -->\n\nnew\n\n<!-- end -->\n" + block("transactions"))
        .isEqualTo(written(MANUAL));
    assertThat(dir.resolve("docs/reference/a.svg")).hasContent("<svg/>");
    assertThat(dir.resolve(ENGINE)).content(UTF_8).contains("alone");
    assertThat(dir.resolve("engine/docs/b.svg")).hasContent("<svg/>");
  }

  @Test
  void theReadmeTakesEachRateFromTheSectionThatMeasuredItsSystem() throws IOException {
    measured(
        "slice",
        peak("silkkv", "burst-300/s-1000B-batch20", 90),
        peak("silkkv", "steady-100/s-1000B-batch20", 12),
        peak("etcd", "burst-100/s-1000B-batch20", 150));
    assertThat(written("README.md"))
        .startsWith("before\n")
        .endsWith("--> |\nafter\n")
        .contains(
            "| steady-rate | 1.0 | – | c | d <!--",
            "| burst | 3.0 | – | c | d <!--",
            "| puts | stale |");

    measured("slice-peers", peak("rheakv", "burst-200/s-1000B-batch20", 50));
    measured(
        "throughput",
        peak("silkkv", "put-inflight64-1024B", 1),
        peak("etcd", "put-inflight64-1024B", 1, "late"));
    assertThat(written("README.md"))
        .contains("| burst | 3.0 | – | 2.0 | – <!--")
        .containsPattern("\\| puts \\| 50 \\|.*without a valid run <!--");
  }

  @Test
  void theReadmeHasTheMedianOfAKillAndTheWorstOfTheSilentFaults() throws IOException {
    measured(
        "failover",
        fault("silkkv", "kill", 40),
        fault("silkkv", "kill", 900),
        fault("silkkv", "kill", 60),
        fault("silkkv", "freeze", 250),
        fault("silkkv", "cut-off", 280),
        fault("silkkv", "stalled-disk", 260),
        fault("rheakv", "kill", 6_500),
        fault("etcd", "freeze", 1_500));

    assertThat(written("README.md"))
        .contains("| killed | 60 | – | over 5,000 | – <!--", "| silent | 280 | – | – | – <!--");
  }

  private static Measurement fault(String system, String event, double slowestMillis) {
    return peak(system, event + "-groups1", 1).with(Map.of(Metric.SLOWEST_US, 1e3 * slowestMillis));
  }

  @Test
  void aTornReportIsNamedAndNoPageChanges() throws IOException {
    save("speed", "block.md", "new\n");
    save("slice", "report.json", "");

    assertThat(run("--write-only")).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(err.toString(UTF_8)).contains("slice/report.json is not what --json writes");
    assertThat(dir.resolve(MANUAL)).content().contains(block("speed"));
  }

  @Test
  void allMissingNeedsAreToldBeforeAnythingRuns() {
    assertThat(run("--only=speed,eventful,features")).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(err.toString(UTF_8)).contains("eventful: etcd is not", "features: etcd is not");
    assertThat(dir.resolve("results/speed")).doesNotExist();
  }

  @Test
  void aMissingMarkerIsToldBeforeAnythingRuns() throws IOException {
    Files.writeString(dir.resolve(MANUAL), block("speed") + "<!-- bench all: features -->");

    assertThat(run("--only=speed")).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(err.toString(UTF_8))
        .contains("needs <!-- end --> after <!-- bench all: features -->");
    assertThat(dir.resolve("results/speed")).doesNotExist();
  }

  @Test
  void aFailedSectionStopsNeitherTheOthersNorThePages() throws IOException {
    save("speed", "block.md", "earlier\n");
    Path launcher =
        Files.writeString(
            dir.resolve("silkkv"),
            "#!/bin/sh\n[ $3 = transactions ] || exit 70\necho measured >\"${4#*=}\"\n");
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
    System.setProperty("silkkv.launcher", launcher.toString());
    try {
      assertThat(run("--only=speed,transactions")).isEqualTo(ExitCode.FAULT);
    } finally {
      System.clearProperty("silkkv.launcher");
    }

    assertThat(err.toString(UTF_8)).contains("speed: it ended with exit code 70");
    assertThat(dir.resolve(MANUAL))
        .content(UTF_8)
        .containsOnlyOnce("did not run to its end")
        .contains("`speed` did not", "transactions -->\n\nmeasured\n");
    assertThat(dir.resolve("results/speed.old/block.md")).hasContent("earlier");
  }
}
