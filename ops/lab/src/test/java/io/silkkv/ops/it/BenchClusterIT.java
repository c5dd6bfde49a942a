package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A short run of {@code bench cluster} against SilkKV alone: that needs nothing which the build
 * does not bring along.
 */
@Tag("soak")
class BenchClusterIT {
  @TempDir private Path dir;

  @Test
  void smallOperationsAreMeasuredAloneAndBesideLargeOnesWithAndWithoutSeparation()
      throws Exception {
    JsonObject report =
        bench(
            "--systems=silkkv,silkkv-unseparated",
            "--op=small,mixed-size",
            "--rate=150",
            "--large-share=0.1",
            "--scan-share=0.1",
            "--large-keys=5",
            "--seconds=2",
            "--rounds=1");
    Set<String> rows = new HashSet<>();
    for (JsonElement each : report.getAsJsonArray("results")) {
      JsonObject row = each.getAsJsonObject();
      assertThat(row.get("errors").getAsLong()).isZero();
      assertThat(row.get("oracle_mismatches").getAsLong()).isZero();
      rows.add(row.get("system").getAsString() + " " + row.get("op").getAsString());
    }
    for (String system : List.of("silkkv", "silkkv-unseparated")) {
      for (String op : List.of("put", "get", "put_large", "get_large", "scan")) {
        assertThat(rows).contains(system + " " + op);
      }
    }
    assertThat(dir.resolve("out")).content().contains("beside large ones");
    assertThat(report.getAsJsonArray("systems").toString()).contains("requests.separation=false");
  }

  @Test
  void roundTripsTakeTurnsOnOneClusterAndStagesAreReported() throws Exception {
    JsonArray results =
        bench("--rtt=0,100ms", "--stages", "--seconds=2", "--rounds=1").getAsJsonArray("results");

    assertThat(results)
        .extracting(row -> row.getAsJsonObject().get("workload").getAsString())
        .containsExactly("put-inflight8-1024B-rtt0ms", "put-inflight8-1024B-rtt100ms");
    assertThat(results.get(1).getAsJsonObject().get("p50_us").getAsDouble()).isGreaterThan(99_000);
    assertThat(dir.resolve("out"))
        .content()
        .contains("client loop", "connection loop", "raft loop", "log worker", "apply");
  }

  private JsonObject bench(String... arguments) throws IOException, InterruptedException {
    Path json = dir.resolve("out.json");
    List<String> command =
        new ArrayList<>(
            List.of(
                "bench",
                "cluster",
                "--keys=200",
                "--warm-up-seconds=0",
                "--json=" + json,
                "--html=" + dir.resolve("out.html"),
                "--dir=" + dir.resolve("data")));
    if (!List.of(arguments).contains("--capacity")) {
      command.add("--inflight=8");
    }
    command.addAll(List.of(arguments));
    if (Stream.of(arguments).noneMatch(argument -> argument.startsWith("--systems"))) {
      command.add("--systems=silkkv");
    }
    Process process =
        TestCluster.launcher()
            .command(command)
            .redirectOutput(dir.resolve("out").toFile())
            .redirectError(dir.resolve("err").toFile())
            .start();
    assertThat(process.waitFor(4, TimeUnit.MINUTES)).isTrue();
    assertThat(process.exitValue()).as(Files.readString(dir.resolve("err"))).isZero();
    return JsonParser.parseString(Files.readString(json)).getAsJsonObject();
  }

  @Test
  void aClosedLoopOfMixedCallsOverTwoShardsIsMeasuredAndChecked() throws Exception {
    JsonObject report =
        bench("--op=mixed", "--shards=2", "--inflight=1", "--seconds=3", "--rounds=2");
    JsonArray results = report.getAsJsonArray("results");
    assertThat(results).hasSize(4);
    for (int i = 0; i < 4; i++) {
      JsonObject row = results.get(i).getAsJsonObject();
      assertThat(row.get("system").getAsString()).isEqualTo("silkkv");
      assertThat(row.get("workload").getAsString())
          .isEqualTo("mixed-inflight" + (i < 2 ? 8 : 1) + "-1024B-2shards");
      assertThat(row.get("op").getAsString()).isIn("put", "get");
      assertThat(row.get("rounds").getAsInt()).isEqualTo(2);
      assertThat(row.get("ops_per_s").getAsDouble()).isPositive();
      assertThat(row.get("p99_us").getAsDouble()).isPositive();
      assertThat(row.get("errors").getAsLong()).isZero();
      assertThat(row.get("oracle_mismatches").getAsLong()).isZero();
      assertThat(row.get("valid").getAsBoolean()).isFalse();
      assertThat(row.get("invalid_because").toString()).contains("fewer than 3 rounds");
      assertThat(row.get("offered_per_s").isJsonNull()).isTrue();
    }
    assertThat(report.getAsJsonArray("series")).hasSize(4);
    assertThat(moved(report, "log")).isPositive();
    assertThat(moved(report, "replication")).isPositive();
    JsonObject options =
        report.getAsJsonArray("systems").get(0).getAsJsonObject().getAsJsonObject("options");
    assertThat(options.get("shards").getAsString()).isEqualTo("2");
    assertThat(dir.resolve("out")).content().contains("silkkv").contains("put").contains("get");
    assertThat(dir.resolve("out.html")).content().contains("<html").contains("silkkv");
    assertThat(dir.resolve("data/silkkv")).isDirectory();
  }

  @Test
  void theCapacityOfAnotherBuildIsFoundWithItsWorstWindowAndCosts() throws Exception {
    JsonObject report =
        bench(
            "--capacity",
            "--build=same=" + Checkout.file("ops").getParent(),
            "--systems=silkkv-same",
            "--value=1024",
            "--seconds=1");
    JsonObject row = report.getAsJsonArray("results").get(0).getAsJsonObject();
    assertThat(row.get("system").getAsString()).isEqualTo("silkkv-same");
    // A slow machine may confirm no rate. The row shows the last run, which decides that.
    boolean lastRunHeld =
        row.get("worst_p99_us").getAsDouble() <= 100_000
            && row.get("errors").getAsLong() + row.get("unanswered").getAsLong() == 0;
    assertThat(row.get("capacity_per_s").getAsDouble() > 0).as("%s", row).isEqualTo(lastRunHeld);
    assertThat(row.get("worst_p99_us").getAsDouble()).isPositive();
    assertThat(row.get("cpu_per_call_us").getAsDouble()).isPositive();
  }

  @Test
  void numbersOfShardsAreComparedInOneRun() throws Exception {
    JsonObject report = bench("--shards=1,16", "--seconds=2", "--rounds=1");
    JsonObject row = report.getAsJsonArray("results").get(1).getAsJsonObject();
    assertThat(row.get("system").getAsString()).isEqualTo("silkkv-16shards");
    assertThat(row.get("errors").getAsLong()).isZero();
    assertThat(row.get("idle_cpu_ms").getAsDouble()).isPositive();
    assertThat(row.get("idle_threads").getAsDouble()).isPositive();
    assertThat(report.getAsJsonArray("systems").get(1).toString()).contains("\"shards\":\"16\"");
    assertThat(dir.resolve("out")).content().contains("Ratios to silkkv with one shard");
  }

  /** Bytes of a class of traffic, of all rounds; a report leaves out classes that moved none. */
  private static double moved(JsonObject report, String kind) {
    double bytes = 0;
    for (JsonElement series : report.getAsJsonArray("series")) {
      JsonObject io = series.getAsJsonObject().getAsJsonObject("io");
      JsonArray seconds = io.has(kind) ? io.getAsJsonArray(kind) : new JsonArray();
      for (JsonElement second : seconds) {
        bytes += second.isJsonNull() ? 0 : second.getAsDouble();
      }
    }
    return bytes;
  }

  @Test
  void aKilledLeaderIsSeenByTheClientsOfAnOpenLoop() throws Exception {
    JsonObject report =
        bench("--op=put", "--rate=200", "--seconds=6", "--rounds=1", "--fault=kill-leader");
    JsonObject row = report.getAsJsonArray("results").get(0).getAsJsonObject();
    assertThat(row.get("workload").getAsString()).endsWith("-kill-leader");
    assertThat(row.get("offered_per_s").getAsDouble()).isBetween(150.0, 250.0);
    assertThat(row.get("unavailable_ms").getAsDouble()).isPositive();
    assertThat(row.get("oracle_mismatches").getAsLong()).isZero();
  }
}
