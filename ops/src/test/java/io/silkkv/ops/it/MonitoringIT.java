package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.admin.BackupReports;
import io.silkkv.ops.deploy.MonitoringFiles;
import io.silkkv.ops.deploy.MonitoringFiles.Query;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.RecordBackupRequest;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dashboards and alerts beside nodes that run. */
@Tag("system")
class MonitoringIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int VALUE_BYTES = 32 << 10;
  private static final int CALLS = 20;
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @TempDir private static Path dir;
  private static TestCluster cluster;
  private static int turn;

  @BeforeAll
  static void start() throws Exception {
    // A policy that knows rates, and memtables so small that there are tables.
    cluster =
        TestCluster.inThisJvm(
            dir.resolve("nodes"),
            ClusterRequest.exactly(3, TestPorts.inARow(30), 2),
            "io.device-rate=200MB/s",
            "engine.memtable-bytes=1MiB");
    work();
  }

  @AfterAll
  static void stop() throws Exception {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** Something of everything, so that no metric stays without a value. */
  private static void work() {
    // The statistics of calls begin with a node's first one. Clients call leaders only, and the
    // cluster may move those at any time.
    cluster.admin().map().shards().shards().forEach(shard -> cluster.lead("n1", shard.shardId()));
    byte[] value = new byte[VALUE_BYTES];
    Random random = new Random(turn);
    for (int end = turn + CALLS; turn < end; turn++) {
      // Zeros would be compressed, and fill no log segment.
      random.nextBytes(value);
      cluster.client().put(("k" + turn % 1000).getBytes(UTF_8), value);
      cluster.client().put("z" + turn % 1000, "short");
      cluster.client().put("k" + turn % 1000 + "/short", "short");
      // Flushed long ago: it comes from a file.
      cluster.client().get("k" + turn / 2 % 1000 + "/short");
      cluster.client().batchGet(List.of("a".getBytes(UTF_8), "z".getBytes(UTF_8)));
    }
  }

  /** Waits, and works meanwhile: some statistics come with events. */
  private static void eventually(ThrowingRunnable assertion) {
    TestCluster.within(LIMIT)
        .untilAsserted(() -> {
          try {
            assertion.run();
          } catch (AssertionError e) {
            work();
            throw e;
          }
        });
  }

  private static String get(String url) throws IOException, InterruptedException {
    HttpResponse<String> response =
        HTTP.send(
            HttpRequest.newBuilder(URI.create(url)).timeout(Duration.ofSeconds(10)).build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }

  private static Set<String> metrics(String node) throws IOException, InterruptedException {
    Set<String> names = new HashSet<>();
    get("http://" + cluster.local().spec().httpAddress(node) + "/metrics")
        .lines()
        .filter(line -> !line.startsWith("#"))
        .forEach(
            line -> names.add(line.substring(0, line.indexOf(line.indexOf('{') < 0 ? ' ' : '{'))));
    return names;
  }

  @Test
  void everyMetricThatIsAskedForExistsOnANode() throws IOException {
    for (Query query : MonitoringFiles.queries()) {
      Set<String> asked = new HashSet<>(query.metrics());
      // Prometheus' own: whether a scrape succeeded.
      asked.remove("up");
      assertThat(query.metrics()).as(query.where()).isNotEmpty();
      // Some begin with the first event of their kind, such as a collection of the heap.
      eventually(() -> assertThat(metrics("n1")).as(query.where()).containsAll(asked));
    }
  }

  @Test
  void everyPromisedMetricAndRouteExists() throws Exception {
    List<String> promised = Files.readAllLines(Checkout.file("ops/api/metrics.txt"));
    eventually(() -> assertThat(metrics("n1")).containsAll(promised));
    String node = "http://" + cluster.local().spec().httpAddress("n1");
    for (String route : List.of("/livez", "/readyz?verbose", "/status", "/events")) {
      eventually(() -> assertThat(get(node + route)).isNotEmpty());
    }
  }

  @Test
  void reportedBackupsShowInStatusAndMetricsUntilTheyAreSilenced() {
    var reports = new BackupReports(cluster.admin(), System.out::println);
    eventually(() -> {
      reports.backup(Instant.ofEpochSecond(60));
      reports.report(RecordBackupRequest.newBuilder().setPointUnixMillis(120_000).build());
      assertThat(cluster.metrics(cluster.leader(ShardMap.META_SHARD_ID)))
          .contains(
              "silkkv_backup_last_timestamp_seconds{kind=\"backup\"} 60.0",
              "silkkv_backup_last_timestamp_seconds{kind=\"point\"} 120.0");
    });
    assertThat(status()).contains("last backup", "last restore point");

    Invocation.run(Map.of(), "backup", "silence", "--points", cluster).ends(0, "");
    eventually(() -> assertThat(status()).contains("last backup").doesNotContain("last restore"));
    Invocation.run(Map.of(), "backup", "silence", cluster).ends(0, "");
    eventually(() -> assertThat(status()).contains("NODE").doesNotContain("last backup"));

    reports.expectPoints();
    eventually(() ->
        assertThat(cluster.metrics(cluster.leader(ShardMap.META_SHARD_ID)))
            .containsPattern("timestamp_seconds\\{kind=\"point\"} [1-9]"));
    assertThat(status()).doesNotContain("last restore");
  }

  private static String status() {
    return Invocation.run(Map.of(), "status", cluster).out();
  }

  @Test
  @Needs(Tool.PROMETHEUS)
  void promtoolObjectsToNoneOfOurMetrics() throws Exception {
    List<String> promised = Files.readAllLines(Checkout.file("ops/api/metrics.txt"));
    eventually(() -> assertThat(metrics("n1")).containsAll(promised));
    Path page = dir.resolve("metrics.txt");
    Files.writeString(page, get("http://" + cluster.local().spec().httpAddress("n1") + "/metrics"));
    Process promtool =
        new ProcessBuilder("promtool", "check", "metrics")
            .redirectInput(page.toFile())
            .redirectErrorStream(true)
            .start();
    String objections = new String(promtool.getInputStream().readAllBytes(), UTF_8);

    // 3 stands for objections, 1 for a page that it cannot read.
    assertThat(promtool.waitFor()).as(objections).isIn(0, 3);
    // Micrometer names these two, and dashboards for the JVM know them so.
    assertThat(objections.lines())
        .allMatch(line -> line.matches("(process_cpu_time_ns_total|system_cpu_count) .*"));
  }

  @Test
  @Needs(Tool.PROMETHEUS)
  void prometheusAnswersEveryQueryAndSeesALostQuorum() throws Exception {
    int port = TestPorts.one();
    String prometheus = "http://127.0.0.1:" + port;
    Path config = configuration();
    Process process =
        new ProcessBuilder(
                "prometheus",
                "--config.file=" + config,
                "--storage.tsdb.path=" + dir.resolve("prometheus-data"),
                "--web.listen-address=127.0.0.1:" + port)
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("prometheus.log").toFile())
            .start();
    try {
      for (Query query : MonitoringFiles.queries()) {
        eventually(() ->
            assertThat(series(prometheus, query.plain()))
                .as("series of " + query.where() + ": " + query.promql())
                .isGreaterThanOrEqualTo(query.mayBeEmpty() ? 0 : 1));
      }
      TestCluster.within(LIMIT)
          .untilAsserted(() -> assertThat(healths(prometheus)).containsOnly("ok"));
      TestCluster.within(LIMIT)
          .untilAsserted(
              () -> assertThat(alerts(prometheus)).doesNotContain("NodeDown", "NoQuorum"));
      String ofThisCluster =
          "ALERTS{alertname='NoQuorum', cluster_id='" + cluster.local().spec().clusterId() + "'}";
      cluster.embedded().stop("n1");
      cluster.embedded().stop("n2");
      // Named as soon as it is seen; sent after the time that the rule waits.
      TestCluster.within(LIMIT)
          .untilAsserted(() -> assertThat(alerts(prometheus)).contains("NodeDown", "NoQuorum"));
      TestCluster.within(LIMIT)
          .untilAsserted(() -> assertThat(series(prometheus, ofThisCluster)).isPositive());
      cluster.embedded().start(List.of("n1", "n2"));
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  /** The example of compose, for these nodes without TLS, and quicker. */
  private static Path configuration() throws IOException {
    String targets =
        String.join(
            "\", \"",
            cluster.local().spec().nodeIds().stream()
                .map(cluster.local().spec()::httpAddress)
                .toList());
    String example = Files.readString(Path.of("compose/prometheus.yml"));
    String adapted =
        example
            .replace("5s", "1s")
            .replaceFirst("(?s)scheme: https.*(static_configs:)", "$1")
            .replace("n1:7402\", \"n2:7402\", \"n3:7402", targets)
            .replace("alerts.yaml", MonitoringFiles.ALERTS.toAbsolutePath().toString());
    assertThat(adapted).contains(targets, "/alerts.yaml");
    return Files.writeString(dir.resolve("prometheus.yml"), adapted);
  }

  private static JsonObject answer(String url) throws IOException, InterruptedException {
    return JsonParser.parseString(get(url)).getAsJsonObject().getAsJsonObject("data");
  }

  /** Series that have a value; 0 / 0 is none. */
  private static long series(String prometheus, String promql)
      throws IOException, InterruptedException {
    return answer(prometheus + "/api/v1/query?query=" + URLEncoder.encode(promql, UTF_8))
        .getAsJsonArray("result")
        .asList()
        .stream()
        .map(each -> each.getAsJsonObject().getAsJsonArray("value").get(1).getAsString())
        .filter(value -> !value.equals("NaN"))
        .count();
  }

  private static List<String> healths(String prometheus) throws IOException, InterruptedException {
    List<String> healths = new ArrayList<>();
    for (JsonElement group : answer(prometheus + "/api/v1/rules").getAsJsonArray("groups")) {
      group
          .getAsJsonObject()
          .getAsJsonArray("rules")
          .forEach(rule -> healths.add(rule.getAsJsonObject().get("health").getAsString()));
    }
    return healths;
  }

  private static List<String> alerts(String prometheus) throws IOException, InterruptedException {
    List<String> names = new ArrayList<>();
    answer(prometheus + "/api/v1/alerts")
        .getAsJsonArray("alerts")
        .forEach(alert ->
            names.add(
                alert.getAsJsonObject().getAsJsonObject("labels").get("alertname").getAsString()));
    return names;
  }
}
