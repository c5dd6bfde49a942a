package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.ReportJson;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.report.RunReport;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster under peaks as a user types it, but tiny. No statistic is judged: machines differ. */
@Tag("soak")
@Needs(Tool.LOOP_DEVICES)
class BenchPeaksIT {
  @TempDir private Path dir;

  @Test
  void peaksRunInBothOrdersAndTheDevicesAreTakenAway() throws Exception {
    BenchRun bench = new BenchRun(dir);
    bench.run("orders", "systems=silkkv", "busy-threads=0", "device-size=256MB");

    assertThat(Loads.of(bench.report()).rows())
        .allMatch(row -> row.statistic(Metric.DEBT_BYTES_END).isKnown())
        .extracting(Row::workload)
        .containsOnly("burst-100/s-16384B", "burst-100/s-16384B-reversed");
    assertThat(bench.markdown()).contains("|  | SilkKV | SilkKV |");
  }

  @Test
  void aCapacityIsFollowedByItsOverload() throws Exception {
    BenchRun bench = new BenchRun(dir);
    bench.run("capacity");

    assertThat(bench.report().rows())
        .anyMatch(row -> row.statistic(Metric.CAPACITY_PER_S).isKnown())
        .filteredOn(row -> row.statistic(Metric.GOODPUT_PER_S).isKnown())
        .hasSize(5);
  }

  @Test
  void anOverloadReportsFourRatesWithTheNodesOwnP99() throws Exception {
    BenchRun bench = new BenchRun(dir);
    bench.run("overload", "systems=silkkv", "max-rounds=2", "rate=20");

    assertThat(Loads.of(bench.report()).rows())
        .filteredOn(row -> row.op().equals("put"))
        .allMatch(row -> row.statistic(Metric.ADMITTED_US).isKnown())
        .extracting(row -> row.workload().replaceFirst("/.*", ""))
        .containsExactlyInAnyOrder("overload-10", "overload-20", "overload-40", "overload-30");
  }

  @Test
  void aSliceReportsItsBurstsAndThenASteadyRate() throws Exception {
    BenchRun bench = new BenchRun(dir);
    String out =
        bench.run(
            "slice",
            "systems=silkkv",
            "shards=1",
            "rate=6",
            "tail-limit=3s",
            "device-limit=2MiB/s");

    assertThat(out).contains("Highest steady rate", "Highest burst");
    RunReport report = bench.report();
    assertThat(report.rows())
        .extracting(row -> row.workload().replaceFirst("-.*", ""))
        .containsSubsequence("burst", "steady");
    assertThat(Loads.of(report).rows().get(0).workload())
        .isEqualTo("burst-6/s-1024B-batch32-cloud");
    assertThat(Loads.of(report).rows().get(0).statistic(Metric.MEMORY_LIMIT_BYTES).isKnown())
        .isTrue();
    assertThat(dir.resolve("a.md")).content().contains("](slice.svg)");
    assertThat(dir.resolve("slice.svg")).isNotEmptyFile();
  }

  @Test
  void aPeerThatLosesAMemberGetsANewClusterAndItsSearchGoesOn() throws Exception {
    Process process =
        new BenchRun(dir)
            .command(
                "small-slice",
                "systems=rheakv",
                "rate=40",
                "climb=3",
                "tail-limit=3s",
                "device-limit=4MiB/s")
            .start();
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
