package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** All nodes are within reach at the addresses in the map, and n3 leads. */
class KvClientEndpointsOnlyTest {
  private final FakeCluster cluster = new FakeCluster(3);

  @BeforeEach
  void start() {
    cluster.forwarding(true);
    cluster.lead("a", "n3");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static KvClient only(String endpoints) {
    return KvClient.builder()
        .endpoint(endpoints)
        .endpointsOnly(true)
        .deadline(FakeCluster.PATIENT)
        .build();
  }

  private void assertNeverCalled(String... nodes) {
    assertThat(Stream.of(nodes).map(cluster::node))
        .allSatisfy(node -> assertThat(node.connections()).as(node.id()).isZero());
  }

  @Test
  void allCallsPassTheProxyAndFailWithoutIt() throws Exception {
    ThinLink proxy = new ThinLink(cluster.node("n1").address());
    try (KvClient client = only(proxy.address())) {
      try (proxy) {
        for (int i = 0; i < 20; i++) {
          client.put("a", "1");
          assertThat(client.reading(ReadMode.ANY_REPLICA).get("a")).isPresent();
        }
      }

      KvClient hasty = client.withDeadline(Duration.ofSeconds(1));
      assertThatThrownBy(() -> hasty.put("a", "2"))
          .isInstanceOf(KvException.DeadlineExceeded.class);
      assertThatThrownBy(() -> hasty.watch(WatchOptions.key("a")))
          .isInstanceOf(KvException.DeadlineExceeded.class);
    }
    assertNeverCalled("n2", "n3");
  }

  @Test
  void anotherEndpointTakesOverFromOneThatIsDown() {
    try (KvClient client =
        only(cluster.node("n1").address() + "," + cluster.node("n2").address())) {
      client.put("a", "1");
      cluster.node("n1").stop();
      client.put("a", "2");
      cluster.node("n1").restart();
      cluster.node("n2").stop();
      client.put("a", "3");
    }
    assertNeverCalled("n3");
  }

  @Test
  void theLeaderIsCalledAtItsEndpoint() throws IOException {
    try (ThinLink proxy = new ThinLink(cluster.node("n3").address());
        KvClient client = only(cluster.node("n1").address() + "," + proxy.address())) {
      client.put("a", "1");
    }
    assertThat(cluster.node("n3").calls()).isOne();
    assertThat(cluster.calls()).isOne();
  }
}
