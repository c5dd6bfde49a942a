package io.silkkv.testkit;

import static io.silkkv.testkit.cluster.FaultyCluster.CLIENTS;
import static io.silkkv.testkit.cluster.FaultyCluster.NODES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.client.ScanOptions;
import io.silkkv.testkit.cluster.FaultyCluster;
import io.silkkv.testkit.cluster.Links;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * What both kinds of cluster do. The cluster has TLS, and the user {@code shop}, who may write
 * under {@code orders/} and read under {@code catalog/}. Times are only ever checked from below.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class FaultyClusterContract {
  private static final Duration PATIENT = Duration.ofMinutes(3);
  private static final Duration HASTY = Duration.ofSeconds(1);

  private FaultyCluster cluster;
  private KvClient connected;
  private KvClient client;

  abstract FaultyCluster create() throws Exception;

  @BeforeAll
  void start() throws Exception {
    cluster = create();
    cluster.start();
    connected = cluster.newClient();
    client = connected.withDeadline(PATIENT);
    client.put("first", "1");
  }

  @AfterEach
  void heal() {
    cluster.heal();
    client.put("healed", "1");
  }

  @AfterAll
  void stop() {
    if (connected != null) {
      connected.close();
    }
    cluster.stop();
  }

  private static Duration timeOf(Runnable call) {
    long began = System.nanoTime();
    call.run();
    return Duration.ofNanos(System.nanoTime() - began);
  }

  private void assertNoWrite(KvClient caller) {
    assertThatThrownBy(() -> caller.withDeadline(HASTY).put("key", "lost"))
        .isInstanceOf(KvException.DeadlineExceeded.class);
  }

  @Test
  void aSplitPartsKeysThatStillChangeTogether() {
    cluster.split("split/m");

    client.write(KvBatch.create().put("split/a", "1").put("split/z", "1"));

    assertThat(client.count(ScanOptions.prefix("split/"))).isEqualTo(2);
  }

  @Test
  void theManualsSampleOfLinksWorks() {
    try (KvClient client = cluster.newClient()) {
      client.put("stock", "7");
      Links links = cluster.links(CLIENTS, NODES).delay(Duration.ofMillis(300));
      KvClient hasty = client.withDeadline(Duration.ofMillis(500));
      assertThrows(KvException.DeadlineExceeded.class, () -> hasty.get("stock"));
      links.heal();
      assertEquals("7", client.get("stock").orElseThrow().valueText());
    }
  }

  @Test
  void aClientWithOneEndpointCannotGoAroundACut() {
    try (KvClient own =
        KvClient.builder()
            .endpoint(cluster.endpoints().get(0))
            .tls(cluster.caFile())
            .certificate(cluster.certificateFile("root"), cluster.keyFile("root"))
            .deadline(PATIENT)
            .build()) {
      own.put("key", "before");
      Links links = cluster.links(CLIENTS, NODES).cut();
      assertNoWrite(own);

      links.heal();
      own.put("key", "after");
    }
  }

  @Test
  void aWriteWhoseRepliesAreResetIsAppliedOnce() {
    assertThat(client.increment("once", 1)).isOne();
    Links replies = cluster.links(NODES, CLIENTS).oneWay().cut();
    var pending = client.async().increment("once", 1);
    assertNoWrite(client);
    assertThat(pending).isNotDone();

    replies.reset().heal();
    assertThat(pending.join()).isEqualTo(2);
    assertThat(client.increment("once", 1)).isEqualTo(3);
  }

  @Test
  void aThrottledValueTakesItsTime() {
    cluster.links(CLIENTS, NODES).throttle(100_000);
    assertThat(timeOf(() -> client.put("large", "x".repeat(50_000))))
        .isGreaterThanOrEqualTo(Duration.ofMillis(500));
  }

  @Test
  void aDelayBetweenNodesSlowsEachWrite() {
    cluster.links(NODES, NODES).delay(Duration.ofMillis(150));
    assertThat(Stream.of("a", "b", "c").map(key -> timeOf(() -> client.put(key, "1"))))
        .allMatch(time -> time.compareTo(Duration.ofMillis(300)) >= 0);
  }

  @Test
  void aLeaderWhoseLinksAreCutIsReplaced() {
    String old = cluster.leader();
    cluster.links(old, NODES).cut();
    client.put("key", "elsewhere");
    await().atMost(PATIENT).until(() -> !cluster.leader().equals(old));

    cluster.links(NODES, NODES).cut();
    assertNoWrite(client);
  }

  @Test
  void writesGoOnThroughEachFaultOfTheLeader() {
    long count = client.increment("faults", 1);
    for (Consumer<String> fault :
        Stream.<Consumer<String>>of(cluster::partition, cluster::pause, cluster::kill).toList()) {
      String old = cluster.leader();
      fault.accept(old);
      assertThat(client.increment("faults", 1)).isEqualTo(++count);
      assertThat(cluster.leader()).isNotEqualTo(old);
      cluster.heal();
    }
  }

  @Test
  void twoFaultsAreAnOutage() {
    cluster.terminate("n1");
    cluster.pause("n2");
    assertNoWrite(client);
  }

  @Test
  void theManualsSampleOfUsersWorks() {
    try (KvClient shop = cluster.newClient("shop")) {
      shop.put("orders/1", "paid");
      assertThrows(KvException.AccessDenied.class, () -> shop.put("catalog/1", "free"));
    }
  }

  @Test
  void aUserReadsOnlyWhatItWasGranted() {
    try (KvClient shop = cluster.newClient("shop")) {
      assertThat(shop.get("catalog/2")).isEmpty();
      assertThatThrownBy(() -> shop.get("staff/1")).isInstanceOf(KvException.AccessDenied.class);
    }
  }

  @Test
  void mistakesAreNamed() {
    assertThatThrownBy(() -> cluster.links("n4", NODES)).hasMessageContaining("CLIENTS, NODES or");
    assertThatThrownBy(() -> cluster.links("n1", "n1")).hasMessageContaining("name two places");
    Links links = cluster.links("n1", "n2");
    assertThatThrownBy(() -> links.throttle(0)).hasMessageContaining("or call cut()");
    assertThatThrownBy(() -> links.delay(Duration.ofMillis(-1))).hasMessageContaining("0 to one");
    assertThatThrownBy(() -> cluster.newClient("bob")).hasMessageContaining("withUser()");
  }
}
