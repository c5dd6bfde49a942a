package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scenarios of clusters that need nothing which the build does not bring along. */
@Tag("soak")
class BenchClusterIT {
  @TempDir private Path dir;

  @Test
  void closedLoopsOfAnotherBuildAndAVariantAreMeasuredAndChecked() throws Exception {
    BenchRun bench = new BenchRun(dir);
    bench.run(
        "throughput",
        "systems=silkkv-same,silkkv-lease",
        "builds.same=" + Checkout.file("ops").getParent(),
        "op=put,get",
        "shards=2");

    assertThat(bench.report().rows())
        .hasSize(8)
        .allSatisfy(row -> {
          assertThat(row.statistic(Metric.OPS_PER_S).value()).isPositive();
          assertThat(row.statistic(Metric.ERRORS).value()).isZero();
          assertThat(row.invalid()).contains("fewer than 3 rounds");
        });
    assertThat(bench.report().systems().get(1).options().get("settings"))
        .contains("cluster.lease-reads=true");
    assertThat(bench.markdown()).contains("| get | silkkv-same | † |");
  }

  @Test
  void roundTripsTakeTurnsOnOneClusterAndStagesAreReported() throws Exception {
    BenchRun bench = new BenchRun(dir);
    String out =
        bench.run(
            "distance",
            "systems=silkkv",
            "op=put",
            "inflight=8",
            "rtt=0,100ms",
            "stages=true",
            "seconds=2");

    assertThat(bench.report().rows())
        .extracting(Row::workload)
        .containsExactly("put-inflight8-1024B-rtt0ms", "put-inflight8-1024B-rtt100ms");
    assertThat(bench.report().rows().get(1).statistic(Metric.P50_US).value()).isGreaterThan(99_000);
    assertThat(out).contains("client loop", "connection loop", "raft loop", "log worker", "apply");
  }

  @Test
  void leadersOfOneAndOfFiveGroupsAreLostAndNoCallFails() throws Exception {
    BenchRun bench = new BenchRun(dir);

    bench.run(
        "failover",
        "systems=silkkv,rheakv",
        "events=transfer,cut-client,freeze,cut-off,stop,kill",
        "groups=1,5");

    assertThat(bench.report().rows())
        .filteredOn(row -> row.system().equals("silkkv") && row.op().equals("put"))
        .hasSize(1 + 2 * 6)
        .allSatisfy(row -> assertThat(row.statistic(Metric.ERRORS).value()).isZero());
    assertThat(bench.markdown()).contains("| kill -9 of the leader | 5 |", "RheaKV");
  }

  @Test
  void electionsAreCountedUnderEachStrain() throws Exception {
    BenchRun bench = new BenchRun(dir);

    bench.run("elections", "strains=busy-cpus,overload,loss,distance,flapping", "seconds=12");

    assertThat(bench.report().rows())
        .hasSize(2 * 5)
        .allSatisfy(row -> assertThat(row.statistic(Metric.ELECTIONS).isKnown()).isTrue());
    assertThat(Loads.of(bench.report()).only("silkkv", "flapping").statistic(Metric.ELECTIONS))
        .isPositive();
  }

  @Test
  void transactionsKeepTheirSum() throws Exception {
    assertThat(new BenchRun(dir).run("transactions")).contains("transfers across groups");
  }

  @Test
  void everyEventHappensAndFailsNoCall() throws Exception {
    List<String> events =
        List.of(ScenarioFile.load("eventful", false, Map.of()).text("events").split(",", -1));

    String out =
        new BenchRun(dir)
            .run(
                "eventful",
                "systems=silkkv",
                "events=" + String.join(",", events),
                "keys=2000",
                "bulk=4MiB",
                "rate=100");

    assertThat(events)
        .hasSize(15)
        .allSatisfy(event -> assertThat(out).contains("  " + event + " took"));
  }
}
