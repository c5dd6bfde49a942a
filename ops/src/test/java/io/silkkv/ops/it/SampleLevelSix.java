package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.local.Launcher;
import io.silkkv.resp.RespServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;

/**
 * {@link SampleFeatures}, and what feature levels 5 and 6 store: blob files, limits of a role, the
 * gateway's hashes, and commits across shards. Stored directories were written with it, so what it
 * writes must not change.
 */
final class SampleLevelSix {
  private static final Duration CENTURY = Duration.ofDays(36_500);

  /** One blob file holds them all, and the later splits share it between shards. */
  private static final List<String> LARGE = List.of("a/large", "d/large", "n/large", "z/large");

  private static final int GATEWAY_KEYS = 2;

  private final TestCluster cluster;
  private final SampleFeatures features;

  SampleLevelSix(TestCluster cluster) {
    this.cluster = cluster;
    this.features = new SampleFeatures(cluster);
  }

  void write(Launcher build) throws Exception {
    KvClient client = cluster.client();
    features.run(build, "role", "add", "reports");
    features.run(build, "role", "limit", "reports", "--calls=517", "--bytes=10MB", "--background");
    assertThat(askGatewayOf(build, "HSET user name Ada born 1815", "SET page home"))
        .startsWith(":2", "+OK");
    LARGE.forEach(key -> client.put(key, large(key)));
    client.put("a/garbage", large("garbage"));
    cluster.local().spec().endpoints().forEach(cluster.admin()::flush);
    client.delete("a/garbage");

    features.write(build);
    client.put("z/kept", "old", CENTURY);
    client.commit(
        KvBatch.create()
            .touch("a/large", CENTURY)
            .increment("d/count", 7)
            .putKeepingTtl("z/kept", "new"));
  }

  /** The lines that the gateway of a build answers. */
  List<String> askGatewayOf(Launcher build, String... commands) throws IOException {
    int port = TestPorts.inARow(1);
    Process gateway =
        build.command(Invocation.words("resp", "--listen", port, "--deadline=60", cluster)).start();
    try {
      TestCluster.within(TestCluster.START_LIMIT).until(() -> ask(port, "PING").contains("+PONG"));
      return ask(port, commands);
    } finally {
      gateway.destroyForcibly();
    }
  }

  /** Every replica has all of it. */
  void assertWhole() throws IOException {
    assertWhole(() -> {});
  }

  /** The further check runs once for each node, while that leads all shards. */
  void assertWhole(Runnable further) throws IOException {
    features.assertWhole(() -> {
      further.run();
      assertLargeValues(cluster);
      List<KvEntry> committed =
          cluster.client().snapshotGet("a/large", "d/count", "z/kept").stream()
              .map(entry -> entry.orElseThrow())
              .toList();
      assertThat(committed).map(KvEntry::valueText).containsExactly(large("a/large"), "7", "new");
      assertThat(committed)
          .map(entry -> entry.timeLeft().isPresent())
          .containsExactly(true, false, true);
    });
    assertHashAndLimits(cluster);
  }

  /** The backup fills an empty cluster, also with the keys that came before {@link #write}. */
  void assertRestoresInto(TestCluster empty, int earlierKeys) throws IOException {
    features.assertRestoresInto(empty, earlierKeys + LARGE.size() + GATEWAY_KEYS);
    assertLargeValues(empty);
    assertHashAndLimits(empty);
  }

  private static void assertLargeValues(TestCluster cluster) {
    for (String key : LARGE) {
      assertThat(cluster.client().get(key).orElseThrow().valueText()).isEqualTo(large(key));
    }
    assertThat(cluster.client().get("a/garbage")).isEmpty();
  }

  private static void assertHashAndLimits(TestCluster cluster) throws IOException {
    silkkv("role", "list", cluster).ends(0, "517");
    assertThat(askGateway(cluster, "HMGET user name born", "GET page"))
        .startsWith("*2", "$3", "Ada", "$4", "1815", "$4", "home");
  }

  /** The lines that the gateway of this build answers. */
  static List<String> askGateway(TestCluster cluster, String... commands) throws IOException {
    List<String> endpoints = cluster.local().spec().endpoints();
    try (RespServer gateway =
        RespServer.builder(
                () -> KvClient.builder().endpoints(endpoints).deadline(TestCluster.START_LIMIT))
            .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .start()) {
      return ask(gateway.address().getPort(), commands);
    }
  }

  private static List<String> ask(int port, String... commands) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket
          .getOutputStream()
          .write((String.join("\r\n", commands) + "\r\nQUIT\r\n").getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8).lines().toList();
    }
  }

  private static String large(String key) {
    return key.repeat(10_000);
  }
}
