package io.silkkv.raftsm.ratis.transport;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

class SilentPeersTest {
  private static final RaftPeerId PEER = RaftPeerId.valueOf("n2");

  private final SilentPeers peers = new SilentPeers();
  private final List<Long> reconnects = new ArrayList<>();
  private long second;

  private void askUntil(long last) {
    for (; second <= last; second++) {
      peers.drain(SECONDS.toNanos(second), peer -> reconnects.add(second));
      peers.asked(PEER, SECONDS.toNanos(second));
    }
  }

  @Test
  void aSilentPeerGetsANewConnectionEveryTenSeconds() {
    askUntil(25);

    assertThat(reconnects).containsExactly(10L, 20L);
  }

  @Test
  void aPeerThatIsBackFromAPauseKeepsItsConnection() {
    askUntil(8);
    peers.heard(PEER, SECONDS.toNanos(second));
    askUntil(12);
    peers.answered(PEER);
    askUntil(20);

    assertThat(reconnects).isEmpty();
  }

  @Test
  void aPeerThatCallsButNeverAnswersStillGetsANewOne() {
    while (second <= 15) {
      peers.heard(PEER, SECONDS.toNanos(second));
      askUntil(second);
    }

    assertThat(reconnects).containsExactly(11L);
  }

  @Test
  void aPauseOfThisProcessIsNoSilenceOfItsPeers() {
    askUntil(0);
    second = 30;
    askUntil(45);

    assertThat(reconnects).containsExactly(40L);
  }
}
