package io.silkkv.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.client.KvLock;
import io.silkkv.router.tls.TestAuthority;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class EmbeddedSilkKvIT {
  private static final Duration PATIENT = Duration.ofMinutes(1);

  @Test
  void dataAndAddressOutlastAnOutage() throws Exception {
    try (EmbeddedSilkKv node = EmbeddedSilkKv.start()) {
      KvClient client = node.client().withDeadline(PATIENT);
      client.put("user/1/name", "Ada");

      node.stop();
      assertThatThrownBy(() -> client.withDeadline(Duration.ofMillis(200)).get("user/1/name"))
          .isInstanceOf(KvException.class);
      node.restart();

      assertThat(client.get("user/1/name").orElseThrow().valueText()).isEqualTo("Ada");
      try (var page =
          URI.create("http://" + node.httpEndpoint() + "/metrics").toURL().openStream()) {
        assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8)).contains("silkkv_");
      }
    }
  }

  @Test
  void aSplitPartsKeysThatStillChangeTogether() throws Exception {
    try (EmbeddedSilkKv node = EmbeddedSilkKv.start()) {
      node.split("m");
      node.split("m");
      node.split(new byte[] {(byte) 0xFF});

      assertThat(node.client().write(KvBatch.create().put("a", "1").put("z", "1")).applied())
          .isTrue();
      try (var page =
          URI.create("http://" + node.httpEndpoint() + "/metrics").toURL().openStream()) {
        assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
            .contains("shard=\"3\"", "shard=\"4\"")
            .doesNotContain("shard=\"5\"");
      }
    }
  }

  @Test
  void twoNodesShareNothingAndLeaveNothingBehind() {
    Set<Thread> threads = Thread.getAllStackTraces().keySet();
    Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    EmbeddedSilkKv one = EmbeddedSilkKv.start();
    try (one;
        EmbeddedSilkKv other = EmbeddedSilkKv.start(Map.of("cluster.shards", "3"))) {
      one.client().withDeadline(PATIENT).put("a", "1");
      assertThat(other.client().withDeadline(PATIENT).get("a")).isEmpty();
      try (KvLock lock = other.client().lock("lock")) {
        KvBatch acrossShards = KvBatch.create().ifHeld(lock).put("0", "1").put("z", "1");
        assertThat(other.client().commit(acrossShards).applied()).isTrue();
      }
      boolean same =
          other.client().transact(tx -> tx.get("0").isPresent() == tx.get("z").isPresent());
      assertThat(same).isTrue();
    }

    assertThat(one.dataDirectory().getParent()).doesNotExist();
    assertThatThrownBy(one::client).hasMessageContaining("is closed");
    assertThat(Thread.getDefaultUncaughtExceptionHandler()).isSameAs(handler);
    assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(loader);
    await()
        .atMost(PATIENT)
        .pollInSameThread()
        .untilAsserted(() ->
            assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> !thread.isDaemon())
                .isSubsetOf(threads));
  }

  @Test
  void aBadSettingIsNamed() {
    assertThatThrownBy(() -> EmbeddedSilkKv.start(Map.of("cluster.shard", "3")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("cluster.shard", "cluster.shards");
  }

  @Test
  void theRelocatedClientSpeaksMutualTls(@TempDir Path dir) {
    TestAuthority nodes = TestAuthority.create(dir, "nodes");
    TestAuthority clients = TestAuthority.create(dir, "clients");
    TestAuthority.Issued own = nodes.issue("n1");
    TestAuthority.Issued user = clients.issue("root");
    Map<String, String> settings =
        Map.of(
            "tls.cert", own.cert().toString(),
            "tls.key", own.key().toString(),
            "tls.ca", nodes.file().toString(),
            "tls.client-ca", clients.file().toString());
    try (EmbeddedSilkKv node = EmbeddedSilkKv.start(settings);
        KvClient client =
            KvClient.builder()
                .endpoint(node.endpoint())
                .tls(nodes.file())
                .certificate(user.cert(), user.key())
                .deadline(PATIENT)
                .build()) {
      client.put("user/1/name", "Ada");

      node.split("user/");

      assertThat(client.get("user/1/name").orElseThrow().valueText()).isEqualTo("Ada");
      assertThatThrownBy(
              () -> node.client().withDeadline(Duration.ofMillis(500)).get("user/1/name"))
          .isInstanceOf(KvException.class);
      assertThat(KvClient.class.getProtectionDomain().getCodeSource().getLocation().getPath())
          .contains("silkkv-sdk");
    }
  }
}
