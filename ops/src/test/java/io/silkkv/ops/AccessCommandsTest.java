package io.silkkv.ops;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.client.Key;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.client.KvException;
import io.silkkv.client.KvPage;
import io.silkkv.client.KvWatch;
import io.silkkv.client.ScanOptions;
import io.silkkv.client.WatchOptions;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.node.KvNode;
import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.ops.base.Console;
import io.silkkv.router.tls.TestAuthority;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands user, role, token and auth, and the priorities of others, against one node in this
 * JVM.
 */
@Tag("system")
class AccessCommandsTest {
  @TempDir private Path dir;
  private String endpoint = "";
  private String httpEndpoint = "";
  private List<String> credentials = List.of();

  private KvNode start(String... settings) throws Exception {
    int port = TestPorts.inARow(3);
    endpoint = "127.0.0.1:" + port;
    httpEndpoint = "127.0.0.1:" + (port + 2);
    String config =
        """
        cluster:
          id: 6f1c2a4e-0000-4000-8000-000000000004
          bootstrap: true
          nodes:
            - {id: n1, address: "%s", raft-address: "127.0.0.1:%d", http-address: "127.0.0.1:%d"}
        node: {id: n1, data-dir: "%s"}
        engine: {memtable-bytes: 8MiB, memtable-budget-bytes: 32MiB, block-cache-bytes: 8MiB}
        io: {policy: none}
        raft: {election-timeout-min-millis: 500, election-timeout-max-millis: 750}
        """
            .formatted(endpoint, port + 1, port + 2, dir.resolve("data"));
    Path file = Files.writeString(dir.resolve("node.yaml"), config);
    KvNode node =
        KvNode.start(
            NodeConfigLoader.load(file, Map.of(), List.of(settings), 256L << 20),
            new FaultHandler(exitCode -> {}),
            System::nanoTime);
    node.ready().get();
    return node;
  }

  private String run(int exitCode, String command, String... more) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(text, true, UTF_8);
    List<String> words =
        new ArrayList<>(
            List.of((command + " --deadline 60 --endpoint " + endpoint).split(" ", -1)));
    words.addAll(credentials);
    words.addAll(List.of(more));
    int actual =
        OpsMain.run(new Console(out, out, false, () -> 0, Map.of()), words.toArray(String[]::new));

    assertThat(actual).as("%s: %s", command, text.toString(UTF_8)).isEqualTo(exitCode);
    return text.toString(UTF_8);
  }

  @Test
  void aTokenHasThePermissionsOfItsUserUntilItIsRevoked() throws Exception {
    TestAuthority nodes = TestAuthority.create(dir, "nodes");
    TestAuthority.Issued own = nodes.issue("n1");
    String ca = "--cacert=" + nodes.file();
    List<String> root = List.of(ca, "--token-file=" + dir.resolve("root"));
    List<String> shop = List.of(ca, "--token-file=" + dir.resolve("shop"));
    KvNode node =
        start(
            "tls.cert=" + own.cert(),
            "tls.key=" + own.key(),
            "tls.ca=" + nodes.file(),
            "tls.client-auth=optional");
    try (node) {
      credentials = List.of(ca, "--cert=" + own.cert(), "--key=" + own.key());
      assertThat(run(2, "auth disable")).contains("read and delete all data", "not confirmed");
      run(0, "auth disable --yes");
      credentials = List.of(ca);
      assertThat(run(2, "auth enable")).contains("lock you out");
      assertThat(run(2, "user remove root")).contains("access control is off", "--prepare");
      run(0, "token create root --prepare", "--out=" + dir.resolve("root"));
      credentials = root;
      run(0, "auth enable");
      run(0, "role add orders");
      assertThat(run(0, "role limit orders --calls 500 --bytes 2MB --background"))
          .contains("background, 500 calls/s, 2MB/s");
      run(0, "role grant orders readwrite orders/");
      assertThat(run(0, "role list")).contains("readwrite on \"orders/\"; limits: background, 500");
      run(0, "user add shop --role orders");
      run(0, "token create shop --ttl 90d", "--out=" + dir.resolve("shop"));
      assertThat(Files.getPosixFilePermissions(dir.resolve("shop")))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));

      credentials = shop;
      assertThat(run(0, "auth status")).contains("shop", "readwrite on \"orders/\"", "500 calls/s");
      run(0, "kv put orders/1 paid");
      assertThat(run(0, "kv scan --prefix orders/")).contains("paid");
      assertThat(run(77, "kv get other")).contains("user shop needs read on key \"other\"");
      assertThat(run(77, "user grant shop admin")).contains("needs the role admin");

      credentials = root;
      String[] token = Files.readString(dir.resolve("shop")).strip().split("_", -1);
      assertThat(run(0, "token list")).contains(token[1]).doesNotContain(token[2]);
      run(0, "token revoke " + token[1]);
      credentials = shop;
      assertThat(run(77, "kv get orders/1")).contains("revoked");
    }
  }

  @Test
  void anOrderedKeyGrantsItsExtensionsForAllCallsAndNothingElse() throws Exception {
    TestAuthority nodes = TestAuthority.create(dir, "nodes");
    TestAuthority.Issued own = nodes.issue("n1");
    Key ada = Key.of("order", "ada 100%", 7);
    KvNode node =
        start(
            "tls.cert=" + own.cert(),
            "tls.key=" + own.key(),
            "tls.ca=" + nodes.file(),
            "tls.client-auth=optional");
    try (node) {
      credentials =
          List.of("--cacert=" + nodes.file(), "--cert=" + own.cert(), "--key=" + own.key());
      run(0, "role add ada");
      run(0, "role grant ada readwrite " + ada);
      run(0, "user add ada --role ada");
      run(0, "token create ada", "--out=" + dir.resolve("ada"));
      run(0, "shard split --at " + ada.and(2));
      assertThat(run(0, "role list")).contains(ada.toString());

      try (KvClient client =
          KvClient.builder()
              .endpoint(endpoint)
              .tls(nodes.file())
              .tokenFile(dir.resolve("ada"))
              .deadline(Duration.ofMinutes(1))
              .build()) {
        assertAllCallsWorkWithin(ada, client);
        for (Key other :
            List.of(
                Key.of("order", "ada 100%"),
                Key.of("order", "ada 100%", 70),
                Key.of("order", "ada 100%#%a7"))) {
          ScanOptions range = ScanOptions.prefix(other);
          Stream.<ThrowingCallable>of(
                  () -> client.put(other, "forged"),
                  () -> client.page(range, 1),
                  () -> client.read(view -> view.count(range)),
                  () -> client.transact(tx -> tx.scan(range)))
              .forEach(
                  call -> assertThatThrownBy(call).isInstanceOf(KvException.AccessDenied.class));
        }
      }
    }
  }

  @Test
  void aClientWorksWithPlaceholdersInItsMapAndAfterAGrantAndANewUserGetsNoOldCertificate()
      throws Exception {
    TestAuthority nodes = TestAuthority.create(dir, "nodes");
    TestAuthority clients = TestAuthority.create(dir, "clients");
    TestAuthority.Issued own = nodes.issue("n1");
    TestAuthority.Issued first = clients.issue("form");
    KvNode node =
        start(
            "tls.cert=" + own.cert(),
            "tls.key=" + own.key(),
            "tls.ca=" + nodes.file(),
            "tls.client-ca=" + clients.file(),
            "cluster.shards=5",
            "cluster.split-at=members/3,members/6,staff/3,staff/6");
    KvClientBuilder builder =
        KvClient.builder().endpoint(endpoint).tls(nodes.file()).deadline(Duration.ofMinutes(1));
    try (node;
        KvClient form = builder.certificate(first.cert(), first.key()).build()) {
      credentials =
          List.of("--cacert=" + nodes.file(), "--cert=" + own.cert(), "--key=" + own.key());
      run(0, "role add form");
      run(0, "role grant form write members/");
      run(0, "user add form --role form");

      for (int round = 0; round < 3; round++) {
        putDigits(form, "members/");
      }
      form.deleteRange("members/2", "members/8");
      assertThat(run(0, "kv scan --prefix members/").lines()).hasSize(4);

      run(0, "role grant form readwrite staff/");
      putDigits(form, "staff/");
      assertThat(form.page(ScanOptions.prefix("staff/").reversed(), 20).entries()).hasSize(10);

      run(0, "user remove form");
      TestAuthority.Issued second = clients.issue("form");
      assertThat(run(2, "user add form")).contains("--certificate");
      assertThat(run(2, "user add form --certificate " + own.cert())).contains("names 'n1'");
      run(0, "user add form --role form --certificate " + second.cert());
      assertThat(run(0, "user list --removed")).contains("form", "with a certificate");
      assertThatThrownBy(() -> form.get("staff/1")).isInstanceOf(KvException.AccessDenied.class);
      try (KvClient successor = builder.certificate(second.cert(), second.key()).build()) {
        assertThat(successor.get("staff/1")).isPresent();
      }
      run(0, "user forget form");
      assertThat(form.get("staff/1")).isPresent();
    }
  }

  private static void putDigits(KvClient client, String prefix) {
    IntStream.range(0, 10)
        .mapToObj(digit -> client.async().put(prefix + digit, "v"))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private static void assertAllCallsWorkWithin(Key prefix, KvClient client) {
    ScanOptions range = ScanOptions.prefix(prefix).reversed();
    try (KvWatch watch = client.watch(WatchOptions.prefix(prefix))) {
      for (int order = 1; order <= 3; order++) {
        client.transact(tx -> {
          tx.put(prefix.and(tx.count(range) + 1), "open");
          return true;
        });
      }
      assertThat(watch.poll(Duration.ofMinutes(1))).isPresent();
    }
    KvPage first = client.page(range, 2);
    assertThat(client.page(range.after(first.next().orElseThrow()), 2).entries())
        .map(entry -> Key.parse(entry.key()))
        .containsExactly(prefix.and(1));
    assertThat(client.<Long>read(view -> view.count(range))).isEqualTo(3);
    client.write(KvBatch.create().deletePrefix(prefix.bytes()));
    assertThat(client.count(range.snapshot())).isZero();
  }

  @Test
  void withoutTlsAChangeIsOnlyAPreparation() throws Exception {
    KvNode node = start();
    try (node) {
      assertThat(run(0, "user add ann")).contains("keeps nobody out");
      assertThat(run(0, "user remove ann --prepare")).doesNotContain("keeps nobody out");
    }
  }

  @Test
  void bulkCommandsRunInTheBackgroundUnlessToldOtherwise() throws Exception {
    String load = "load " + Files.writeString(dir.resolve("records.tsv"), "a\t1\n");
    KvNode node = start();
    try (node) {
      for (String command :
          List.of(load, "digest", "kv scan", "kv scan --count", "kv scan --limit 1001")) {
        assertThat(makesBackgroundCalls(command)).as(command).isTrue();
        assertThat(makesBackgroundCalls(command + " --foreground")).as(command).isFalse();
      }
      assertThat(makesBackgroundCalls("kv scan --limit 1000")).isFalse();
    }
  }

  private boolean makesBackgroundCalls(String command) throws IOException {
    String before = backgroundCalls();
    run(0, command);
    return !backgroundCalls().equals(before);
  }

  private String backgroundCalls() throws IOException {
    try (InputStream metrics =
        URI.create("http://" + httpEndpoint + "/metrics").toURL().openStream()) {
      return new String(metrics.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.startsWith("silkkv_background_calls_total"))
          .findAny()
          .orElseThrow();
    }
  }

  @Test
  void wrongInputNeedsNoCluster() throws IOException {
    endpoint = "127.0.0.1:" + TestPorts.inARow(1);
    assertThat(run(2, "role grant r all a/")).contains("read, write or readwrite");
    assertThat(run(2, "role grant r read", "")).contains("--all-keys");
    assertThat(run(2, "role limit r")).contains("--none");
    assertThat(run(2, "role limit r --none --background")).contains("or else");
    assertThat(run(2, "role limit r --calls 0")).contains("--calls is 0");
    assertThat(run(2, "role limit r --bytes fast")).contains("is not a rate");
    assertThat(run(2, "token create u --ttl 90")).contains("with a unit");
    assertThat(run(2, "token create u", "--out=" + dir)).contains("exists");
  }
}
