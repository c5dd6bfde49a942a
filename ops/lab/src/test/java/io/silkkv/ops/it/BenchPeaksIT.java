package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.ReportJson;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.report.Series;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster under peaks as a user types it, but tiny. No figure is judged: machines differ. */
@Tag("soak")
@Needs(Tool.LOOP_DEVICES)
class BenchPeaksIT {
  @TempDir private Path dir;

  @Test
  void aFollowerReturnsInAPeakAndTheDevicesAreTakenAway() throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                ("bench cluster --workload burst --fault catch-up --prefill 8MB --rate 100 --rounds 1"
                        + " --peak-seconds 5 --valley-seconds 1 --warm-up-seconds 2"
                        + " --device-size 256MB --systems silkkv-floor"
                        + " --variant floor:engine.memtable-bytes=512KiB")
                    .split(" ")));
    command.addAll(List.of("--json=" + dir.resolve("a.json"), "--dir=" + dir.resolve("kept")));
    Process process =
        TestCluster.launcher()
            .command(command)
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("out").toFile())
            .start();
    try {
      assertThat(process.waitFor(200, TimeUnit.SECONDS)).isTrue();
    } finally {
      process.destroy();
      process.waitFor();
    }

    assertThat(process.exitValue()).as(Files.readString(dir.resolve("out"))).isZero();
    RunReport report = ReportJson.read(dir.resolve("a.json"));
    assertThat(report.series())
        .extracting(series -> series.workload().replace("burst-100/s-16384B-", ""))
        .containsExactly("catch-up", "catch-up-warm-up", "catch-up-away");
    Series round = report.series().get(0);
    assertThat(round.readsChecked()).isPositive();
    assertThat(round.io()).containsKey("flush");
    // On a slow machine the tree may have been idle for long enough to compact.
    assertThat(report.rows().get(0).invalid().toString().contains("the floor compacted"))
        .isEqualTo(round.io().containsKey("l0"));
    assertThat(round.backlog().levelZero()).containsKeys("n1", "n2", "n3");
    assertThat(report.rows().get(0).figure(Metric.CATCH_UP_S).value()).isPositive();
    assertThat(report.rows().get(0).figure(Metric.LEVEL0_BYTES_END).isKnown()).isTrue();
    assertThat(dir.resolve("kept/silkkv-floor/n1/log/metrics.txt"))
        .content()
        .contains("silkkv_engine_debt_bytes");
    assertThat(Files.readString(Path.of("/proc/mounts"))).doesNotContain(dir.toString());
    assertThat(Path.of("/sys/fs/cgroup/blkio/silkkv-bench-" + process.pid() + "-0")).doesNotExist();
  }

  @Test
  void anOverloadReportsFourRatesWithTheNodesOwnP99() throws Exception {
    String arguments =
        "bench cluster --workload overload --prefill 8MB --peak-seconds 2 --rounds 1 --max-rounds 2 --warm-up-seconds 2 --rate 20";
    ProcessBuilder bench = TestCluster.launcher().command(List.of(arguments.split(" ")));
    bench.command().add("--json=" + dir.resolve("a.json"));

    assertThat(Programs.output(bench)).contains("Goodput against the offered rate");

    assertThat(Loads.of(ReportJson.read(dir.resolve("a.json"))).rows())
        .filteredOn(row -> row.op().equals("put"))
        .allMatch(row -> row.figure(Metric.ADMITTED_US).isKnown())
        .extracting(row -> row.workload().replaceFirst("/.*", ""))
        .containsExactlyInAnyOrder("overload-10", "overload-20", "overload-40", "overload-30");
  }

  @Test
  void aSliceReportsItsBurstsAndThenASteadyRate() throws Exception {
    String arguments =
        "bench cluster --workload small-slice --prefill 8MB --peak-seconds 2 --valley-seconds 1 --rounds 1 --max-rounds 1 --warm-up-seconds 2 --rate 6 --climb 10 --tail-limit 3000 --device-limit 2MiB/s";
    ProcessBuilder bench = TestCluster.launcher().command(List.of(arguments.split(" ")));
    bench
        .command()
        .addAll(List.of("--json=" + dir.resolve("a.json"), "--markdown=" + dir.resolve("a.md")));

    assertThat(Programs.output(bench)).contains("Highest steady rate", "Highest burst");

    RunReport report = ReportJson.read(dir.resolve("a.json"));
    assertThat(report.rows())
        .extracting(row -> row.workload().replaceFirst("-.*", ""))
        .containsSubsequence("burst", "steady");
    assertThat(report.rows().get(0).workload())
        .isEqualTo("burst-6/s-1024B-batch32-cloud-300iops-1024MiB");
    assertThat(report.rows().get(0).figure(Metric.MEMORY_LIMIT_BYTES).isKnown()).isTrue();
    assertThat(dir.resolve("a.md")).content().contains("](slice.svg)");
    assertThat(dir.resolve("slice.svg")).isNotEmptyFile();
  }

  @Test
  void aPeerThatLosesAMemberGetsANewClusterAndItsSearchGoesOn() throws Exception {
    String arguments =
        "bench cluster --workload small-slice --systems rheakv --prefill 8MB --peak-seconds 2 --valley-seconds 1 --rounds 1 --max-rounds 1 --warm-up-seconds 2 --rate 40 --climb 3 --tail-limit 3000 --device-limit 4MiB/s";
    ProcessBuilder bench = TestCluster.launcher().command(List.of(arguments.split(" ")));
    bench.command().add("--json=" + dir.resolve("a.json"));
    Process process = bench.redirectErrorStream(true).start();
    StringBuilder said = new StringBuilder();
    try (BufferedReader lines = process.inputReader(UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.contains("worst window") && said.indexOf("worst window") < 0) {
          killFirstMember(process);
        }
        said.append(line).append('\n');
      }
      assertThat(process.waitFor()).as("%s", said).isZero();
    } finally {
      process.destroy();
    }

    assertThat(said).containsSubsequence("rheakv does not recover", "starting rheakv", "Highest");
    assertThat(ReportJson.read(dir.resolve("a.json")).rows())
        .anyMatch(row -> row.workload().startsWith("steady"));
  }

  private static void killFirstMember(Process bench) throws IOException {
    for (ProcessHandle child : bench.children().toList()) {
      if (new File("/proc/" + child.pid() + "/cwd").getCanonicalPath().endsWith("rheakv/r0")) {
        child.destroyForcibly();
      }
    }
  }
}
