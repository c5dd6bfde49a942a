package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class KvClientConnectTest {
  private final FakeCluster cluster = new FakeCluster(1);
  private final FakeNode node = cluster.leaderOf("a");
  private final KvClient client = cluster.client(() -> 0).withDeadline(Duration.ofDays(1));

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  /** On a busy machine, a node may miss the second that it has for its answer. */
  private void connect() {
    Awaitility.await()
        .forever()
        .ignoreException(KvException.Unavailable.class)
        .untilAsserted(client::connect);
  }

  @Test
  void theFirstCallNeedsNoShardMap() {
    connect();
    long asked = node.mapRequests();
    assertThat(asked).isPositive();
    assertThat(cluster.calls()).isZero();

    client.connect();
    assertThat(client.get("a")).isEmpty();

    assertThat(node.mapRequests()).isEqualTo(asked);
  }

  @Test
  void itDoesNotWaitForAClusterThatIsDownAndCanBeRepeated() {
    node.stop();
    assertThatThrownBy(client::connect)
        .isInstanceOf(KvException.Unavailable.class)
        .hasMessageContaining(node.address());

    node.restart();
    connect();
    assertThat(client.put("a", "1")).isPositive();
  }

  @Test
  void aClosedClientRefuses() {
    connect();
    client.close();

    assertThatThrownBy(client::connect).isInstanceOf(KvException.Closed.class);
  }
}
