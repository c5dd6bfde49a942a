package io.silkkv.node.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.cluster.member.FakePeers;
import io.silkkv.router.NodeInfo;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PeerStatusCacheTest {
  private static final NodeInfo NODE = new NodeInfo("n2", "h:1", "h:2", "h:3");

  private final FakePeers peers = new FakePeers();
  private final AtomicLong clock = new AtomicLong();
  private final PeerStatusCache view = new PeerStatusCache(peers, clock::get);

  @Test
  void pollersShareAnAnswerForAMoment() {
    assertThat(view.status(NODE).join()).isPresent();
    peers.down.add("n2");
    assertThat(view.recent(NODE).join()).isPresent();
    clock.addAndGet(PeerStatusCache.RECENT.toNanos());
    assertThat(view.recent(NODE).join()).isEmpty();
  }

  @Test
  void aSafetyDecisionAlwaysAsks() {
    assertThat(view.recent(NODE).join()).isPresent();
    peers.down.add("n2");
    assertThat(view.status(NODE).join()).isEmpty();
  }
}
