package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which cluster a client calls, and how it gets there. */
@Timeout(60)
class KvClientClusterTest {
  private static final String OTHER = new UUID(8, 8).toString();

  private final FakeCluster cluster = new FakeCluster(4);

  @AfterEach
  void stop() {
    cluster.close();
  }

  private KvClientBuilder through(FakeNode node) {
    return KvClient.builder().endpoint(node.address()).deadline(Duration.ofMinutes(1));
  }

  @Test
  void aStatedIdIsChecked() {
    try (KvClient wrong = cluster.client().clusterId(OTHER).build();
        KvClient right = cluster.client().clusterId(cluster.identity).build()) {
      assertThatThrownBy(() -> wrong.withDeadline(Duration.ofMinutes(1)).put("a", "1"))
          .isInstanceOf(KvException.InvalidRequest.class)
          .hasMessageContainingAll(OTHER, cluster.identity);
      assertThat(cluster.calls()).isZero();
      assertThat(right.withDeadline(Duration.ofMinutes(1)).put("a", "1")).isPositive();
    }
    assertThatThrownBy(() -> KvClient.builder().clusterId("staging"))
        .hasMessageContaining("'staging' is not a cluster id");
  }

  @Test
  void aLaterClientStaysWithTheSharedCluster() {
    var id = new AtomicReference<>("");
    KvClientBuilder builder = through(cluster.leaderOf("a")).sharedClusterId(id);
    try (KvClient first = builder.build()) {
      first.put("a", "1");
    }
    assertThat(id).hasValue(cluster.identity);

    cluster.identity = OTHER;
    try (KvClient later = builder.build()) {
      assertThatThrownBy(() -> later.put("a", "2")).hasMessageContainingAll(OTHER, id.get());
    }
    assertThat(cluster.applied()).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2", "n3", "n4"})
  void anyOneNodeServesAllCallsAtTheFirstAttempt(String node) {
    cluster.forwarding(true);
    cluster.advertiseElsewhere();
    AtomicInteger retried = new AtomicInteger();
    try (KvClient client =
        through(cluster.node(node))
            .attemptTimeout(Duration.ofMinutes(1))
            .listener(call -> (retries, failure) -> retried.addAndGet(retries))
            .build()) {
      client.put("a", "1");
      client.put("b", "x".repeat(100_000));
      assertThat(client.get("a")).isPresent();
    }
    assertThat(retried).hasValue(0);
  }
}
