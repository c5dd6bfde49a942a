package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.node.admin.AdminHttp;
import io.silkkv.node.console.ClusterConsole;
import io.silkkv.ops.local.ClusterWish;
import io.silkkv.router.tls.NodeTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The web console in Chromium. The pictures stay in {@code target/console}. */
@Tag("system")
@Needs(Tool.CHROMIUM)
class ConsoleIT {
  private static Browser browser;

  @BeforeAll
  static void start() throws IOException {
    // Not a temporary directory: the browser's children may write to it while it is deleted.
    browser =
        new Browser(Files.createTempDirectory(Path.of("target"), "chromium").toAbsolutePath());
  }

  @AfterAll
  static void stop() {
    browser.close();
  }

  @AfterEach
  void nothingWasBlockedOrThrown() {
    browser.open("about:blank");
    assertThat(browser.complaints()).isEmpty();
  }

  @Test
  void showsThousandsOfShardsWithMarkupAsTextAndSaysWhenItIsStale() throws Exception {
    StagedCluster cluster = new StagedCluster();
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (AdminHttp http = AdminHttp.start(any, 4096, NodeTls.OFF)) {
      var unused =
          http.show(
              new ClusterConsole(
                  "n1", () -> cluster.map, cluster, InstantSource.system(), System::nanoTime));
      browser.resize(1440, 1400);
      browser.prefer("light");
      browser.open("http://127.0.0.1:" + http.address().getPort() + "/");
      browser.awaitText("#summary", "Healthy", "3 of 3", "4,000 shards", "3,000", "4 ms");
      browser.awaitText("#summary", "Last backup 5 h ago");
      assertThat(browser.text("#summary")).doesNotContain("restore point");
      browser.photograph("large");
      checkMarkup();
      checkKeySpace();
      checkPast();

      browser.click("#nodes button");
      browser.awaitText("#charts", "900");

      cluster.down.add("n2");
      browser.prefer("dark");
      browser.awaitText("#summary", "Degraded", "n2: down", "2 of 3");
      browser.awaitText("#nodes", "Connection refused");
      browser.awaitText("#alarms", "Too many nodes are silent");
      assertThat(browser.evaluate("getComputedStyle(document.body).backgroundColor"))
          .isEqualTo("rgb(14, 16, 22)");
      browser.photograph("degraded");
      browser.resize(390, 2400);
      TestCluster.within(Duration.ofMinutes(1))
          .until(() -> browser.evaluate("document.documentElement.scrollWidth").equals("390"));
      browser.photograph("narrow");
    }
    browser.resize(1440, 900);
    browser.awaitText("#stale", "does not answer", "These figures are from");
    assertThat(browser.evaluate("document.querySelector('#stale a').href"))
        .isEqualTo("http://127.0.0.1:31/");
    browser.photograph("stale");
  }

  private static void checkMarkup() {
    browser.type("#find", "<img");
    for (String part : new String[] {"#shards", "#nodes", "#placement", "#slow", "#events"}) {
      browser.awaitText(part, StagedCluster.MARKUP);
    }
    browser.awaitText("#nodes", StagedCluster.ODD_NODE);
    // An accent, a direction mark, half a character, and a backslash before what looks like an
    // escape.
    browser.evaluate(
        "void import('./assets/format.js').then(f => document.querySelector('footer').append(f.keyText('caf\\xc3\\xa9\\xe2\\x80\\xae\\xc3\\\\xa9')))");
    browser.awaitText("footer", "café\\xe2\\x80\\xae\\xc3\\\\xa9");
    assertThat(browser.evaluate("document.querySelectorAll('main img').length")).isEqualTo("0");
    assertThat(
            browser.evaluate(
                "performance.getEntriesByType('resource').every(e => e.name.startsWith(origin))"))
        .isEqualTo("true");
  }

  private static void checkPast() throws IOException {
    browser.awaitText("#why", "No slow period");
    browser.evaluate("document.querySelector('#length').value = 900000");
    browser.evaluate("document.querySelector('#length').dispatchEvent(new Event('change'))");
    browser.awaitText(
        "#why", "Slow disk on n1", "Fsyncs of the log took 200 ms", StagedCluster.MARKUP);
    browser.awaitText("#events", "Node n1 is slow (disk)");
    browser.awaitText("#charts", "Fsync time", "Longest GC pause", "CPUs");
    assertThat(browser.evaluate("document.querySelectorAll('main img').length")).isEqualTo("0");

    browser.click("#why .chip");
    browser.awaitText("#now", "Now");
    assertThat(browser.evaluate("document.querySelector('#length').value")).isEqualTo("300000");
    browser.awaitText("#why", "Slow disk on n1");
    browser.photograph("past");
    browser.click("#now");
    browser.awaitText("#why", "No slow period");
  }

  private static void checkKeySpace() {
    browser.type("#find", "customer/01234/orders/7");
    browser.awaitText("#shard-count", "1 of 4,000");
    browser.awaitText("#shards", "customer/01234/");
    browser.type("#find", "");
    browser.drag("#key-charts .u-over", 0.6, 0.64);
    browser.awaitText("#shard-count", " of 4,000");
    browser.awaitText("#shards", "customer/024");
    assertThat(browser.text("#shards")).doesNotContain("customer/03");
  }

  @Test
  void aTokenOpensARealClusterAndOnlyAnAdminSeesKeys(@TempDir Path dir) throws Exception {
    ClusterWish wish = ClusterWish.exactly(3, TestPorts.inARow(30), 2).withTls();
    try (TestCluster cluster = TestCluster.inThisJvm(dir, wish, "requests.slow-millis=1ms")) {
      browser.resize(1440, 1100);
      browser.prefer("light");
      browser.open("https://" + cluster.local().spec().httpAddress("n2") + "/");
      browser.awaitText("#sign-in", "Paste a token");
      signIn("wrong");
      browser.awaitText("#refusal", "malformed");
      browser.photograph("sign-in");

      signIn(token(cluster, dir, "monitor"));
      browser.awaitText("#summary", "Healthy", "3 of 3", "2 shards");
      browser.awaitText("#events", "leads group 2", "the group begins with 2 shards");
      assertThat(browser.text("#shards")).doesNotContain("pinned");
      browser.photograph("empty");
      TestCluster.within(Duration.ofMinutes(2))
          .until(
              () -> {
                cluster.client().put("secret" + StagedCluster.MARKUP, "x".repeat(500_000));
                return browser.text("#slow").contains("write");
              });
      assertThat(browser.evaluate("document.body.outerHTML")).doesNotContain("secret");

      browser.click("#sign-out");
      browser.awaitText("#sign-in", "Paste a token");
      signIn(token(cluster, dir, "admin"));
      browser.awaitText("#slow", "secret" + StagedCluster.MARKUP);
      browser.awaitText("#why", " on n", "slow, the slowest");
      assertThat(slowCalls(cluster, dir, "admin")).contains("secret");
      assertThat(slowCalls(cluster, dir, "monitor")).contains("write").doesNotContain("secret");

      cluster.embedded().stop("n1");
      browser.awaitText("#summary", "Degraded", "n1: down");
      browser.awaitText("#nodes", "connection refused");
      browser.awaitText("#events", "Node n1 is down");
      browser.photograph("node-down");
      cluster.embedded().stop("n3");
      browser.awaitText("#summary", "Unavailable", "1 of 3");
      browser.photograph("no-quorum");
    }
  }

  /** What the commands tell a user of that role. */
  private static String slowCalls(TestCluster cluster, Path dir, String role) {
    Map<String, String> user =
        Map.of(
            "SILKKV_CACERT",
                Objects.requireNonNull(cluster.credentials().fileVariables().get("SILKKV_CACERT")),
            "SILKKV_TOKEN_FILE", dir.resolve(role + ".token").toString());
    Invocation why = Invocation.run(user, "why", "--json", cluster);
    why.ends(0, "periods");
    return why.out() + Invocation.run(user, "slow", "--limit", 2000, "--json", cluster).out();
  }

  private static void signIn(String token) {
    browser.type("#token", token);
    browser.click("#sign-in button");
  }

  private static String token(TestCluster cluster, Path dir, String role) throws IOException {
    var root = cluster.credentials().fileVariables();
    Path file = dir.resolve(role + ".token");
    TestCluster.within(Duration.ofMinutes(1))
        .untilAsserted(
            () -> {
              // An attempt that timed out may have added the user.
              Invocation.run(root, "user", "add", "an-" + role, "--role", role, cluster);
              Invocation.run(root, "token", "create", "an-" + role, "--out", file, cluster)
                  .ends(0, "");
            });
    return Files.readString(file).strip();
  }
}
