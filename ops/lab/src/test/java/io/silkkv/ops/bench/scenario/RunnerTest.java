package io.silkkv.ops.bench.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.frame.Testbed;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Plot;
import io.silkkv.ops.page.Sheet;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunnerTest {
  private final List<String> happened = new ArrayList<>();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @TempDir private Path dir;

  private record Figures(List<String> all) {}

  private Bench bench() {
    PrintStream printed = new PrintStream(out, true, StandardCharsets.UTF_8);
    var outputs =
        new Bench.Outputs(dir.resolve("a.json"), dir.resolve("a.md"), dir.resolve("kept"), 0);
    return new Bench(new Console(printed, printed, false, () -> 0, Map.of()), "silkkv", outputs);
  }

  private String start(Testbed testbed, String name) {
    happened.add("+" + name + dir.resolve("kept").relativize(testbed.directory()));
    testbed.atEnd(name, () -> happened.add("-" + name));
    if (name.equals("broken")) {
      throw new OpsException(ExitCode.UNAVAILABLE, "no start");
    }
    return name;
  }

  private SystemTurn<String, String> step(String name) {
    return (system, round) -> {
      happened.add(system + name + round);
      return List.of(system + name + round);
    };
  }

  private Scenario<String, String> scenario(String... systems) {
    return Scenario.of(List.of(systems), this::start, List.of(step("x"), step("y")));
  }

  private static Result result(Bench bench, List<String> measured) {
    Sheet sheet = new Sheet(1, "turn", "length");
    measured.forEach(turn -> sheet.row(turn, turn.length()));
    Plot plot =
        Plot.latencies(
            "a.svg",
            "lengths",
            List.of("all"),
            List.of("one"),
            (system, line) -> Cell.count(measured.size()));
    return Result.of(
        new Figures(measured),
        new Document().table(sheet).plot(plot),
        List.of(new SystemFacts("etcd-x", Map.of("version", "v 3.5.16"))),
        true);
  }

  @Test
  void allSystemsAreWarmBeforeTheyTakeTurnsAtEachStep() throws Exception {
    Result result =
        Runner.play(
            bench(),
            Benchmark.of(scenario("a", "b").repeated(List.of(step("w")), 2), RunnerTest::result));

    assertThat(String.join(" ", happened))
        .isEqualTo("+a +b aw1 bw1 ax1 bx1 ay1 by1 ax2 bx2 ay2 by2 -a -b");
    assertThat(result.json().get()).startsWith("{\"all\":[\"ax1\",\"bx1\"");
  }

  @Test
  void oneResultIsWrittenInEveryForm() throws Exception {
    Bench bench = bench();

    assertThat(bench.finish(Runner.play(bench, Benchmark.of(scenario("a"), RunnerTest::result))))
        .isEqualTo(ExitCode.OK);

    assertThat(out.toString(StandardCharsets.UTF_8)).containsPattern("ay1 +3\n");
    assertThat(dir.resolve("a.md"))
        .content()
        .contains(
            "```sh\nsilkkv\n```", "| ay1 | 3 |", "](a.svg)", "Measured on ", ", etcd 3.5.16.");
    assertThat(dir.resolve("a.json")).content().contains("\"ay1\"");
    assertThat(dir.resolve("a.svg")).content().contains("<circle");
  }

  @Test
  void aRetiredSystemIsReplacedByAWarmOneInAnotherDirectory() throws Exception {
    Search<String, String> search =
        runner -> {
          runner.retire("a");
          runner.report(runner.system("a") + "!");
        };

    Runner.play(
        bench(),
        Benchmark.of(
            scenario("a").in("r").repeated(List.of(step("w")), 0).then(search),
            RunnerTest::result));

    assertThat(String.join(" ", happened)).isEqualTo("+ar aw1 -a +ar-1 aw1 -a");
    assertThat(dir.resolve("a.json")).content().contains("[\"a!\"]");
  }

  @Test
  void aFailureEndsAllSystemsAndKeepsItsExitCode() {
    assertThatThrownBy(
            () -> Runner.play(bench(), Benchmark.of(scenario("a", "broken"), RunnerTest::result)))
        .isInstanceOfSatisfying(
            OpsException.class,
            failure -> assertThat(failure.exitCode()).isEqualTo(ExitCode.UNAVAILABLE));
    assertThat(happened).containsExactly("+a", "+broken", "-broken", "-a");
  }

  @Test
  void aBenchmarkThatGoesOnFailsOnlyAfterItsOtherScenarios() throws Exception {
    Bench bench = bench();
    Result result =
        Runner.play(
            bench,
            new Benchmark<>(List.of(scenario("broken"), scenario("b")), RunnerTest::result, true));

    assertThat(dir.resolve("a.json")).content().contains("by1");
    assertThatThrownBy(() -> bench.finish(result))
        .hasMessage("not measured to the end: broken: no start");
  }

  @Test
  void theTerminalTellsItsWidth() {
    assertThat(
            Stream.of("72", "wide", "")
                .map(columns ->
                    Bench.width(
                        new Console(
                            System.out, System.err, false, () -> 0, Map.of("COLUMNS", columns)))))
        .containsExactly(72, 100, 100);
  }
}
