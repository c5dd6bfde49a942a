package io.silkkv.node.boot.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.cluster.member.FakePeers;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QuorumsTest {
  private final FakePeers peers = new FakePeers();
  private boolean urgent = true;
  private long now;

  @Test
  void nobodyWaitsWhileTheOthersAreAMajority() {
    assertThat(quorums(3).getAsBoolean()).isFalse();
  }

  @Test
  void aMinorityThatRunsWaits() {
    peers.down.add("n3");
    assertThat(quorums(3).getAsBoolean()).isTrue();
  }

  @Test
  void oneLateAnswerIsNoMinority() {
    peers.silentOnce.add("n3");
    assertThat(quorums(3).getAsBoolean()).isFalse();
  }

  @Test
  void theClientsOfAnOnlyNodeWait() {
    urgent = false;
    assertThat(quorums(1).getAsBoolean()).isTrue();
  }

  @Test
  void afterAnOutageOfAllNodesTheirClientsWait() {
    peers.down.addAll(List.of("n2", "n3"));
    assertThat(quorums(3).getAsBoolean()).isTrue();
  }

  @Test
  void aNewClusterWarmsUpUntilItsFirstNodeIsUp() {
    urgent = false;
    peers.down.addAll(List.of("n2", "n3"));
    Quorums quorums = quorums(3);
    assertThat(quorums.getAsBoolean()).isFalse();

    peers.down.remove("n2");
    now += 1_000_000_000;
    boolean _ = quorums.getAsBoolean();

    assertThat(quorums.getAsBoolean()).isTrue();
  }

  private Quorums quorums(int nodes) {
    List<NodeInfo> all = IntStream.rangeClosed(1, nodes).mapToObj(QuorumsTest::node).toList();
    return new Quorums(
        "n1", ShardMap.initial(new UUID(1, 0), all, List.of()), urgent, peers, () -> now);
  }

  private static NodeInfo node(int number) {
    return new NodeInfo("n" + number, "h:" + number, "h:1" + number, "h:2" + number);
  }
}
