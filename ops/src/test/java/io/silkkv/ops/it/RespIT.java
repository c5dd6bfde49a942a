package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.certs.CertificateDirectory;
import io.silkkv.ops.certs.CertificateKind;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Redis' own tools on the gateway of {@code up --tls}, and on a second one in plaintext. */
@Tag("system")
@Needs(Tool.REDIS)
class RespIT {
  @TempDir private static Path dir;
  private static final List<Process> SERVERS = new ArrayList<>();
  private static CertificateDirectory certs;
  private static String endpoint;
  private static int secure;
  private static int plain;
  private static int metrics;

  @BeforeAll
  static void start() throws Exception {
    int port = TestPorts.inARow(10);
    endpoint = "--endpoint=127.0.0.1:" + port;
    secure = port + 5;
    plain = port + 6;
    metrics = port + 7;
    certs = new CertificateDirectory(dir.resolve("certs"), Clock.systemUTC());
    serve(
        Map.of(),
        "up",
        "--tls",
        "--resp",
        secure,
        "--nodes=1",
        "--dir=" + dir,
        "--base-port=" + port,
        "--split-at=redis/key:000000000500,redis/m");
    serve(root(), "resp", endpoint, "--listen", plain, "--metrics", metrics, "--deadline=60");
  }

  private static Map<String, String> root() {
    return certs.credentials(CertificateDirectory.ROOT).fileVariables();
  }

  private static void serve(Map<String, String> environment, Object... arguments)
      throws IOException {
    Path out = dir.resolve(arguments[0] + ".out");
    ProcessBuilder command = TestCluster.launcher().command(Invocation.words(arguments));
    command.environment().putAll(environment);
    Process server = command.redirectErrorStream(true).redirectOutput(out.toFile()).start();
    SERVERS.add(0, server);
    TestCluster.within(TestCluster.START_LIMIT)
        .until(() -> !server.isAlive() || Files.readString(out).matches("(?sm).*^ready .*"));
    assertThat(server.isAlive()).as(Files.readString(out)).isTrue();
  }

  @AfterAll
  static void stop() throws InterruptedException {
    List<Integer> exitCodes = new ArrayList<>();
    for (Process server : SERVERS) {
      server.destroy();
      exitCodes.add(server.waitFor());
    }
    assertThat(exitCodes).containsOnly(0);
    assertThat(dir.resolve("up.out"))
        .content()
        .containsSubsequence("rediss://127.0.0.1:" + secure, "resp stopped", "n1 stopped");
  }

  private static String shell(String script) throws IOException, InterruptedException {
    return Programs.output(dir, "bash", "-ec", "exec 2>&1\n" + script);
  }

  private static String cli(String arguments) throws IOException, InterruptedException {
    return shell("redis-cli -p " + plain + " " + arguments).strip();
  }

  @Test
  void theManualsCommandsWorkAndTheirKeysAreTheClusters() throws Exception {
    String example =
        Manual.example("redis.md", "Redis clients")
            .lines()
            .filter(line -> line.startsWith("redis-cli "))
            .map(line -> line.replace("redis-cli", "redis-cli -p " + plain))
            .collect(Collectors.joining("\n"));

    assertThat(shell(example)).doesNotContain("ERR").contains("OK", "Ada");

    Invocation.run(root(), "kv", "incr", "redis/visits", 5, endpoint).ends(0, "6");
    assertThat(cli("-3 get visits")).isEqualTo("6");
  }

  @Test
  void theManualsRecipeMovesAllDatabasesFromRedis() throws Exception {
    String port = Integer.toString(TestPorts.inARow(1));
    Process redis =
        new ProcessBuilder(
                "redis-server",
                "--bind",
                "127.0.0.1",
                "--port",
                port,
                "--repl-diskless-sync-delay",
                "0")
            .directory(dir.toFile())
            .redirectOutput(dir.resolve("redis.log").toFile())
            .start();
    try {
      String source = "redis-cli -p " + port;
      shell("until " + source + " ping; do sleep 0.1; done");
      shell(source + " set moved zero ex 6000; " + source + " -n 1 hset moved $(seq 400)");

      String recipe = Manual.example("redis.md", "Move data from Redis");
      assertThat(shell(recipe.replace("-p 6379", "-p " + plain).replace("-p 6380", "-p " + port)))
          .contains("errors: 0");
    } finally {
      redis.destroyForcibly().waitFor();
    }

    assertThat(cli("get moved")).isEqualTo("zero");
    assertThat(cli("ttl moved")).matches("[56]\\d{3}");
    assertThat(cli("-n 1 hlen moved")).isEqualTo("200");
  }

  @Test
  void benchmarksFinishAndAScanFindsTheirKeysInAllShards() throws Exception {
    String statistics =
        shell("redis-benchmark --csv -n 2000 -r 1000 -t ping,set,get,incr,hset,mset -p " + plain);

    assertThat(statistics)
        .doesNotContainIgnoringCase("error")
        .doesNotContain("WARNING")
        .contains("PING_INLINE", "PING_MBULK", "\"SET", "\"GET", "INCR", "HSET", "MSET");
    List<String> stored =
        Invocation.run(root(), "kv", "scan", "--prefix=redis/key:", endpoint)
            .out()
            .lines()
            .map(line -> line.substring("redis/".length(), line.indexOf('\t')))
            .toList();
    assertThat(cli("--scan --pattern 'key:*'").lines())
        .hasSizeGreaterThan(900)
        .containsExactlyInAnyOrderElementsOf(stored);
    String counters = cli("--scan --pattern 'counter:*' | xargs redis-cli -p " + plain + " mget");
    assertThat(counters.lines().mapToInt(Integer::parseInt).sum()).isEqualTo(2000);
  }

  @Test
  void aTokenGivesThePermissionsOfItsUser() throws Exception {
    for (String line :
        List.of(
            "role add carts",
            "role grant carts readwrite redis/cart:",
            "user add shop --role carts",
            "token create shop --out " + dir.resolve("token"))) {
      Invocation.run(root(), (Object[]) (line + " " + endpoint).split(" ", -1)).ends(0, "");
    }
    String cli = "redis-cli -p " + secure + " --tls --cacert " + certs.ca(CertificateKind.NODE);
    String shop = "REDISCLI_AUTH=$(cat token) " + cli;

    assertThat(shell(cli + " get cart:1")).startsWith("NOAUTH");
    assertThat(shell(cli + " auth wrong")).startsWith("WRONGPASS");
    assertThat(shell(shop + " set cart:1 tea")).isEqualTo("OK\n");
    assertThat(shell(shop + " get other")).startsWith("NOPERM");
  }

  @Test
  void thePromisedMetricsAreServed() throws Exception {
    assertThat(cli("set measured 1")).isEqualTo("OK");
    assertThat(cli("flushall")).startsWith("ERR");
    assertThat(cli("lpush list 1")).startsWith("ERR");
    assertThat(cli("lpush list 2")).startsWith("ERR");
    assertThat(dir.resolve("resp.out")).content().containsOnlyOnce("unsupported command LPUSH");

    assertThat(shell(Checkout.file("ops/bin/silkkv-ready") + " " + metrics)).isEmpty();
    try (InputStream page =
        URI.create("http://127.0.0.1:" + metrics + "/metrics").toURL().openStream()) {
      assertThat(
              new String(page.readAllBytes(), StandardCharsets.UTF_8)
                  .lines()
                  .map(line -> line.split("[{ ]", -1)[0]))
          .containsAll(Files.readAllLines(Checkout.file("ops/api/resp-metrics.txt")));
    }
  }

  @Test
  void largeHeadersAreRefused() throws IOException {
    for (String page : List.of("/metrics", "/readyz")) {
      var request =
          (HttpURLConnection)
              URI.create("http://127.0.0.1:" + metrics + page).toURL().openConnection();
      request.setRequestProperty("Cookie", "x".repeat(20_000));
      assertThat(request.getResponseCode()).isEqualTo(431);
    }
  }

  @Test
  void takenPortsAndMissingCredentialsEndAStart() throws IOException {
    silkkv("up", "--resp", plain, "--dir", dir.resolve("other")).ends(75, "--resp PORT");
    silkkv("resp", endpoint, "--listen", plain).ends(75, "with --listen");
    silkkv(
            "resp",
            endpoint,
            "--listen",
            TestPorts.inARow(1),
            "--cacert",
            certs.ca(CertificateKind.NODE))
        .ends(77, "");
  }
}
