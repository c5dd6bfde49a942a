package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvClient;
import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Faults of a real cluster, as its console shows them in Chromium and as a client has measured
 * them. The tests share the cluster, from its first start to the loss of its quorum.
 */
@Tag("system")
@Needs(Tool.CHROMIUM)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleFaultsIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Pattern SILENCE =
      Pattern.compile("Silent for (\\d+) (s|min): n. last heard");

  /** A family, a heart with a variation selector, and a key cap. */
  private static final String EMOJI = "👨\u200d👩\u200d👧❤\ufe0f1\ufe0f\u20e3";

  private static Path dir;
  private static Browser browser;
  private static TestCluster cluster;
  private static ConsoleTab tab;
  private static String adminToken;

  @BeforeAll
  static void start(@TempDir Path temporary) throws Exception {
    dir = temporary;
    browser = new Browser();
    browser.resize(1440, 1500);
    browser.prefer("light");
    ClusterRequest request = ClusterRequest.exactly(3, TestPorts.inARow(30), 1).withTls();
    cluster = TestCluster.start(dir, request, TestCluster.launcher(), List.of());
    tab = new ConsoleTab(browser, cluster);
    adminToken = token("ada", "admin");
  }

  @AfterAll
  static void stop() throws IOException {
    browser.close();
    cluster.close();
  }

  @AfterEach
  void nothingWasBlockedOrThrown() {
    browser.open("about:blank");
    assertThat(browser.complaints()).isEmpty();
  }

  @Test
  @Order(1)
  void aNewClusterIsCalm() throws IOException {
    openAsAdmin("n2", "");

    browser.awaitText("#summary", "Healthy", "3 of 3", "idle");
    browser.awaitText("#why", "No slow period in this time");
    browser.awaitText("#slow", "The nodes recorded no slow call");
    browser.await(() -> assertThat(browser.text("#gaps")).isEmpty());
    assertThat(browser.text("#why")).doesNotContain("Busiest keys", "recording");
    for (String line : List.of("Writes", "Reads", "Failed")) {
      assertThat(tab.curve(line)).as(line).contains(0.0).isSubsetOf(0.0, Double.NaN);
    }
    browser.photograph("new");
  }

  @Test
  @Order(2)
  void aPausedLeaderShowsWhatItsCallersWaitedAndEachPeriodHasItsOwnCalls() throws Exception {
    SteadyCalls.Call first = pauseTheLeaderUnder("first/key");
    SteadyCalls.Call second = pauseTheLeaderUnder("second/" + "€".repeat(60));
    browser.awaitText("#summary", "Healthy");

    browser.click(tab.period(middle(second)));
    // The node has cut the key within a character.
    browser.awaitText("#slow", "second/€€", "€…");
    assertThat(browser.text("#slow")).doesNotContain("first/", "\\x");
    browser.photograph("period");

    // The five minutes around that period are not over.
    assertThat(browser.text("#live")).isEqualTo("Live");
    String read = browser.text("#why-count");
    browser.await(() -> assertThat(browser.text("#why-count")).isNotEqualTo(read));

    browser.click(tab.period(middle(first)));
    browser.awaitText("#slow", "first/key");
    assertThat(browser.text("#slow")).doesNotContain("second/");
  }

  private static long middle(SteadyCalls.Call call) {
    return call.endMillis() - call.millis() / 2;
  }

  /** Returns the slowest call, once the page has shown it and a calm time has followed. */
  private static SteadyCalls.Call pauseTheLeaderUnder(String key) throws Exception {
    long shard = TestCluster.DATA_SHARD;
    String follower = others(leader(shard)).get(0);
    openAsAdmin(follower, "?node=" + follower);
    SteadyCalls.Call slowest;
    try (SteadyCalls calls = SteadyCalls.puts(cluster, follower, key)) {
      calls.awaitServed(10);
      long before = now();
      // The leadership may have moved to that node or from the other meanwhile.
      do {
        String leader = leader(shard);
        if (leader.equals(follower)) {
          cluster.lead(others(follower).get(0), shard);
        } else {
          cluster.node(leader).pause();
          try {
            calls.awaitServed(2);
          } finally {
            cluster.node(leader).resume();
          }
        }
      } while (calls.slowest().millis() < 900 && now() - before < LIMIT.toMillis());
      calls.awaitServed(10);
      slowest = calls.slowest();
      double waited = (double) slowest.millis() / 1e3;
      browser.await(() ->
          assertThat(tab.curve("Write p99"))
              .as("the client has waited %s s", waited)
              .anyMatch(p99 -> p99 > waited / 2 && p99 < waited * 1.5));
      assertThat(tab.calls("Writes")).isPositive();
    }
    browser.await(() -> assertThat(tab.curve("Writes")).endsWith(0.0, 0.0, 0.0, 0.0));
    return slowest;
  }

  @Test
  @Order(3)
  void aKeyOfAnyLengthIsFoundAndShownInWholeCharacters() {
    String boundary = "long/" + EMOJI.repeat(5) + "/m";
    long right = split(boundary);
    openAsAdmin("n1", "");
    browser.awaitText("#shards", boundary);

    String before = "long/" + EMOJI.repeat(5) + "/a";
    long left = cluster.admin().map().shards().find(ByteString.copyFromUtf8(before)).shardId();
    browser.type("#find", before);
    browser.awaitText("#shards .chosen", left + " has the key");
    browser.type("#find", boundary + "z");
    browser.awaitText("#shards .chosen", right + " has the key");
  }

  @Test
  @Order(4)
  void aMonitorSeesNoKeyWhoeverHasUsedTheTabBefore() throws IOException {
    split("secret/alice@example.com");
    String monitor = token("olga", "monitor");
    String leaver = token("lea", "admin");
    try (SteadyCalls calls = SteadyCalls.puts(cluster, "n1", "secret/hot")) {
      tab.open("n1", "");
      tab.signIn("wrong");
      browser.awaitText("#refusal", "malformed");
      tab.signIn(adminToken);
      browser.awaitText("#shards", "secret/alice@example.com");
      browser.awaitText("#why", "secret/hot");
      assertThat(calls.served()).isPositive();
    }
    browser.click("#sign-out");
    signInAndSeeNoKey(monitor);

    browser.click("#sign-out");
    tab.signIn(leaver);
    browser.awaitText("#why", "secret/hot");
    asRoot("user", "remove", "lea");
    browser.awaitText("#refusal", "unknown or revoked");
    signInAndSeeNoKey(monitor);

    for (String route :
        List.of(
            "console/shards",
            "console/cluster",
            "console/past?millis=900000",
            "events",
            "status",
            "metrics")) {
      assertThat(fetch(route, monitor))
          .as(route)
          .startsWith("200")
          .doesNotContain("secret/", "first/", "c2VjcmV0");
    }
    assertThat(fetch("console/shards", adminToken)).contains("c2VjcmV0");
  }

  private static void signInAndSeeNoKey(String monitor) {
    browser.awaitText("#sign-in", "Paste a token");
    assertThat(tab.source()).doesNotContain("secret");
    browser.evaluate(
        """
        new MutationObserver(() => window.leaked ||= document.body.outerHTML.includes('secret'))
            .observe(document.body, {subtree: true, childList: true, attributes: true})
        """);
    tab.signIn(monitor);
    browser.awaitText("#shards", "(hidden)");
    browser.awaitText("#why", "Busiest keys", "not shown");
    assertThat(browser.evaluate("window.leaked")).isEqualTo("false");
  }

  private static String fetch(String route, String token) {
    browser.evaluate(
        """
        (window.got = '', fetch('%s', {headers: {Authorization: 'Bearer %s'}})
            .then(async answer => window.got = answer.status + await answer.text()))
        """
            .formatted(route, token));
    browser.await(() -> assertThat(browser.evaluate("window.got")).isNotEmpty());
    return browser.evaluate("window.got");
  }

  @Test
  @Order(5)
  void commandsShowAMonitorNoKeyAndItsClientRoutesOnceItIsGrantedSome() throws IOException {
    token("mia", "monitor");
    Map<String, String> root = cluster.credentials().fileVariables();
    Path token = dir.resolve("mia.token");
    String ca = Objects.requireNonNull(root.get("SILKKV_CACERT"));
    Map<String, String> mia = Map.of("SILKKV_CACERT", ca, "SILKKV_TOKEN_FILE", token.toString());
    // What shows that a command has answered. Which nodes had slow calls is a matter of chance.
    for (var answer :
        List.of(
            Map.entry("status --json", "n1"),
            Map.entry("placement explain --shards", "n1"),
            Map.entry("why --json", "\"busiestKeys\": \\[\\s*\\{\\s*\"calls\""),
            Map.entry("slow", "\\bn[123]\\b"))) {
      String command = answer.getKey();
      TestCluster.within(LIMIT)
          .untilAsserted(() -> {
            assertThat(run(root, command)).containsAnyOf("secret/", "first/");
            assertThat(run(mia, command))
                .containsPattern(answer.getValue())
                .doesNotContain("secret/", "first/", "long/");
          });
    }
    assertThat(run(mia, "status"))
        .contains("(hidden 0002)", "shard map " + cluster.admin().map().shards().version());

    try (KvClient client =
        KvClient.builder()
            .endpoints(cluster.local().spec().endpoints())
            .tls(Path.of(ca))
            .tokenFile(token)
            .build()) {
      assertThatThrownBy(() -> client.put("m", "v")).hasMessageContaining("needs write");
      TestCluster.within(LIMIT)
          .until(() -> {
            asRoot("role", "add", "all");
            asRoot("role", "grant", "all", "readwrite", "--all-keys");
            asRoot("user", "grant", "mia", "all");
            return run(mia, "status").contains("secret/alice");
          });
      for (String key : List.of("a", "m", "z")) {
        TestCluster.within(LIMIT).until(() -> client.put(key, "v"), written -> true);
      }
    }
  }

  private static String run(Map<String, String> user, String command) {
    return Invocation.run(
            user, Stream.concat(Stream.of(command.split(" ", -1)), Stream.of(cluster)).toArray())
        .out();
  }

  @Test
  @Order(6)
  void aPausedCoordinatorIsDownAndBackAndNoOtherNodeIs() throws Exception {
    String coordinator = leader(ShardMap.META_SHARD_ID);
    String since = Instant.ofEpochMilli(now()).toString();
    // The events from now on.
    openAsAdmin(others(coordinator).get(0), "?from=" + since + "&to=2100-01-01T00:00:00Z");
    browser.awaitText("#summary", "Healthy");

    cluster.node(coordinator).pause();
    try {
      browser.await(() -> assertThat(browser.text("#nodes")).containsPattern(SILENCE));
    } finally {
      cluster.node(coordinator).resume();
    }

    browser.await(() ->
        assertThat(browser.text("#events"))
            .contains("Node " + coordinator + " is down", "Node " + coordinator + " is back")
            .doesNotContain("Unknown"));
    for (String other : others(coordinator)) {
      assertThat(browser.text("#events")).doesNotContain("Node " + other + " is down");
    }
  }

  @Test
  @Order(7)
  @Tag("soak")
  void aKilledCoordinatorIsSilentSinceThenAndKeepsItsCallsWhenItReturns() throws Exception {
    String victim = leader(ShardMap.META_SHARD_ID);
    openAsAdmin(others(victim).get(0), "?node=" + victim);
    long served;
    long killed;
    try (SteadyCalls calls = SteadyCalls.gets(cluster, victim, "k")) {
      browser.await(() -> assertThat(tab.calls("Reads")).isGreaterThan(150));
      cluster.node(victim).kill();
      killed = now();
      served = calls.served() + calls.failed();
    }
    browser.await(() -> assertThat(silentMillis()).isGreaterThanOrEqualTo(10_000));
    checkSilenceSince(killed);
    browser.photograph("node-down");

    String successor = leader(ShardMap.META_SHARD_ID);
    String third =
        others(victim).stream().filter(id -> !id.equals(successor)).findAny().orElseThrow();
    cluster.lead(third, ShardMap.META_SHARD_ID);
    openAsAdmin(others(victim).get(1), "?node=" + victim);
    browser.awaitText("#gaps", "no figures", victim);
    checkSilenceSince(killed);

    cluster.restart(victim);
    browser.awaitText("#summary", "3 of 3");
    browser.await(() -> assertThat(tab.calls("Reads")).isBetween(100.0, 1.3 * (double) served));
    browser.awaitText("#gaps", "Hatched: no figures from " + victim);
    browser.await(() -> assertThat(tab.curve("Reads")).containsSubsequence(0.0, Double.NaN, 0.0));
    browser.photograph("restarted");
  }

  /** A node is heard every two seconds, and the page is as old again. */
  private static void checkSilenceSince(long killed) {
    browser.await(() -> assertThat(now() - silentMillis()).isCloseTo(killed, within(5_000L)));
  }

  private static long silentMillis() {
    Matcher said = SILENCE.matcher(browser.text("#nodes"));
    assertThat(said.find()).as(browser.text("#nodes")).isTrue();
    return Long.parseLong(said.group(1)) * (said.group(2).equals("s") ? 1_000 : 60_000);
  }

  @Test
  @Order(8)
  void whatIsNotKnownIsNeitherIdleNorFast() throws Exception {
    cluster.node("n1").kill();
    cluster.node("n3").kill();
    openAsAdmin("n2", "");
    browser.awaitText("#summary", "Unavailable", "1 of 3", "Unknown", "no figures from n1, n3");
    assertThat(browser.text("#summary")).doesNotContain("idle", "no writes");
    try (SteadyCalls calls = SteadyCalls.puts(cluster, "n2", "k")) {
      TestCluster.within(LIMIT).until(() -> calls.failed() > 0);
      browser.await(() -> assertThat(tab.calls("Failed")).isPositive());
      assertThat(calls.served()).isZero();
    }
    browser.awaitText("#slow", "Unknown for n1");
    browser.awaitText("#why", "Node n1 does not answer");
    browser.photograph("no-quorum");

    browser.block("*/console/past*");
    browser.awaitText(".old .age", "cannot be read now", "What is shown was read at", " ago");
    browser.block();

    browser.choose("#until", "2020-01-01T12:00");
    browser.awaitText("#live", "History until 1 Jan 12:00:00");
    browser.awaitText("#gaps", "Unknown: no figures of this time");
    browser.awaitText("#why", "Unknown: the recordings are incomplete");
    browser.awaitText("#slow", "Unknown for");
    assertThat(tab.curve("Writes")).containsOnly(Double.NaN);
  }

  private static long now() {
    return InstantSource.system().millis();
  }

  private static void openAsAdmin(String node, String query) {
    tab.open(node, query);
    tab.signIn(adminToken);
    browser.awaitText("#summary", "Cluster");
  }

  private static String leader(long shard) {
    return TestCluster.within(LIMIT).until(() -> cluster.leader(shard), found -> true);
  }

  private static List<String> others(String node) {
    return cluster.local().spec().nodeIds().stream().filter(id -> !id.equals(node)).toList();
  }

  /** Returns the shard that begins with the key. */
  private static long split(String key) {
    ByteString at = ByteString.copyFromUtf8(key);
    return TestCluster.within(LIMIT)
        .until(
            () -> {
              Shard holder = cluster.admin().map().shards().find(at);
              if (!holder.start().equals(at) && holder.split() == null) {
                cluster.admin().splitShard(holder.shardId(), at);
              }
              return holder;
            },
            holder -> holder.start().equals(at))
        .shardId();
  }

  /** An attempt that has timed out may have had its effect, so only what follows tells. */
  private static void asRoot(Object... words) {
    Invocation.run(
        cluster.credentials().fileVariables(),
        Stream.concat(Stream.of(words), Stream.of(cluster)).toArray());
  }

  private static String token(String user, String role) throws IOException {
    Path file = dir.resolve(user + ".token");
    TestCluster.within(LIMIT)
        .until(() -> {
          asRoot("user", "add", user, "--role", role);
          asRoot("token", "create", user, "--out", file);
          return !Files.readString(file).isBlank();
        });
    return Files.readString(file).strip();
  }
}
