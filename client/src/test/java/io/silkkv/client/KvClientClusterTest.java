package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which cluster a client calls, and how it gets there. */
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

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void endpointsOfTwoClustersReachNeither(boolean otherFirst) {
    try (FakeCluster other = new FakeCluster(1)) {
      other.identity = OTHER;
      String own = cluster.node("n1").address();
      String foreign = other.node("n1").address();
      try (KvClient client =
          KvClient.builder()
              .endpoint(otherFirst ? foreign : own)
              .endpoint(otherFirst ? own : foreign)
              .attemptTimeout(Duration.ofMinutes(1))
              .deadline(Duration.ofMinutes(1))
              .build()) {
        for (int attempt = 0; attempt < 3; attempt++) {
          assertThatThrownBy(() -> client.put("seat", "ada"))
              .isInstanceOf(KvException.InvalidRequest.class)
              .hasMessageContainingAll("different clusters", own, foreign);
        }
      }
      assertThat(cluster.calls() + other.calls()).isZero();
    }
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

  private Stream<FakeNode> all() {
    return Stream.of("n1", "n2", "n3", "n4").map(cluster::node);
  }

  /** Another cluster answers at the addresses of these nodes, and the others are down. */
  private void replace(String... nodes) {
    cluster.identity = OTHER;
    all().forEach(FakeNode::stop);
    Stream.of(nodes).map(cluster::node).forEach(FakeNode::restart);
  }

  @Test
  void aWaitingLockEndsWhenItsClusterIsGone() {
    try (KvClient holder = cluster.client().build();
        KvClient waiter = cluster.client().deadline(Duration.ofMillis(300)).build()) {
      holder.withDeadline(Duration.ofMinutes(1)).put("job", "held", Duration.ofHours(1));
      var _ = waiter.withDeadline(Duration.ofMinutes(1)).get("job");
      var lock = waiter.async().lock(LockOptions.key("job"));

      replace("n1", "n2");

      assertThatThrownBy(lock::join)
          .cause()
          .isInstanceOf(KvException.InvalidRequest.class)
          .hasMessageContainingAll("another cluster", OTHER);
    }
  }

  @Test
  void aWatchAndOtherCallsSayThatTheirClusterIsGoneAndGoOnWhenItIsBack() {
    String own = cluster.identity;
    try (KvClient client = through(cluster.node("n3")).build()) {
      client.put("a", "1");

      replace("n3");

      assertThatThrownBy(() -> client.watch(WatchOptions.key("a")))
          .isInstanceOf(KvException.InvalidRequest.class)
          .hasMessageContainingAll("another cluster", OTHER);
      assertThatThrownBy(() -> client.withDeadline(Duration.ofMillis(100)).get("a"))
          .isInstanceOf(KvException.DeadlineExceeded.class)
          .hasCauseInstanceOf(KvException.InvalidRequest.class)
          .hasMessageContaining(OTHER);

      cluster.identity = own;
      all().forEach(FakeNode::stop);
      all().forEach(FakeNode::restart);
      assertThat(client.get("a")).isPresent();
    }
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
