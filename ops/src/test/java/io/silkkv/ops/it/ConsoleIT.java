package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.node.observe.console.ClusterConsole;
import io.silkkv.node.observe.http.AdminHttp;
import io.silkkv.router.tls.NodeTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The web console of a made-up cluster, in Chromium. The pictures stay in {@code target/console}.
 */
@Tag("system")
@Needs(Tool.CHROMIUM)
class ConsoleIT {
  private static Browser browser;

  @BeforeAll
  static void start() throws IOException {
    browser = new Browser();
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
      var _ =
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
      checkTimesThatAreNone();

      browser.click("#nodes button");
      browser.awaitText("#charts", "900");
      browser.awaitText("#scope", "Background I/O is limited to 200 MB/s");

      cluster.down.add("n2");
      browser.prefer("dark");
      browser.awaitText("#summary", "Degraded", "n2: down", "2 of 3");
      browser.awaitText("#nodes", "Connection refused", "n1 last heard it at");
      browser.awaitText("#summary", "≥ 2,000", "no figures from n2");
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
        .isEqualTo("http://127.0.0.1:31/?node=n1");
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
    browser.choose("#length", "15m");
    browser.awaitText(
        "#why", "Slow disk on n1", "Fsyncs of the log took 200 ms", StagedCluster.MARKUP);
    browser.awaitText("#events", "Node n1 is slow (disk)");
    browser.awaitText("#charts", "Fsync time", "Longest GC pause", "CPUs");
    assertThat(browser.evaluate("document.querySelectorAll('main img').length")).isEqualTo("0");

    browser.useMouse(".triangle", "mouseMoved");
    browser.awaitText(".tip", "Node n1 is slow (disk)");
    browser.photograph("tooltip");

    // The page is drawn again while the button is down.
    browser.useMouse(".bar", "mousePressed");
    String read = browser.text("#why-count");
    browser.await(() -> assertThat(browser.text("#why-count")).isNotEqualTo(read));
    browser.useMouse(".bar", "mouseReleased");
    browser.awaitText("#live", "History until");
    browser.choose("#chosen", "n2");

    String link = browser.evaluate("location.href");
    browser.open("about:blank");
    browser.open(link);
    browser.awaitText("#why .chosen", "Slow disk on n1");
    browser.awaitText("#nodes .chosen", "n2");
    assertThat(browser.evaluate("document.querySelector('#length').value")).isEqualTo("5m");
    browser.photograph("past");
    browser.choose("#chosen", "");
    browser.click("#now");
    browser.awaitText("#why", "No slow period");
    assertThat(browser.evaluate("location.search")).isEmpty();
  }

  /** A year begins as 0002 while it is typed. */
  private static void checkTimesThatAreNone() {
    browser.choose("#until", "0002-01-01T00:00");
    assertThat(browser.evaluate("location.search")).isEmpty();
    browser.open(browser.evaluate("origin") + "/?until=soon&length=ever&from=-1&node=nobody");
    browser.await(() -> assertThat(browser.evaluate("location.search")).isEmpty());
    browser.awaitText("#why", "No slow period");
    browser.awaitText("#live", "Live");
  }

  private static void checkKeySpace() {
    browser.type("#find", "customer/01234/orders/7");
    browser.awaitText("#shard-count", "1 of 4,000");
    browser.awaitText("#shards", "customer/01234/", "n1 (leads)");
    browser.type("#find", "");
    browser.drag("#key-charts .u-over", 0.6, 0.64);
    browser.awaitText("#shard-count", " of 4,000");
    browser.awaitText("#shards", "customer/024");
    assertThat(browser.text("#shards")).doesNotContain("customer/03");
  }
}
