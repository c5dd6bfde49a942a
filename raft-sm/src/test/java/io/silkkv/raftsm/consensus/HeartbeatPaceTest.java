package io.silkkv.raftsm.consensus;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeartbeatPaceTest {
  private final FollowerAcks acks = new FollowerAcks("n2", 1);
  private final HeartbeatPace pace = new HeartbeatPace(acks, 1_000, 0);
  private int nowMillis;
  private long callId;

  /** Offers a heartbeat every 250 ms, as Ratis does. Returns when one has left. */
  private List<Integer> offerUntil(int lastMillis) {
    List<Integer> sent = new ArrayList<>();
    for (; nowMillis <= lastMillis; nowMillis += 250) {
      long now = MILLISECONDS.toNanos(nowMillis);
      if (pace.pauseMillis(now) == 0) {
        acks.sending(++callId, now);
        pace.sent(now);
        sent.add(nowMillis);
      }
    }
    return sent;
  }

  @Test
  void aSilentFollowerGetsFewerHeartbeatsButOneInEachElectionTimeout() {
    assertThat(offerUntil(2_000)).hasSize(9);
    assertThat(offerUntil(5_000)).containsExactly(2_750, 3_500, 4_250, 5_000);
  }

  @Test
  void onlyAnAnswerToARecentRequestRestoresTheRate() {
    assertThat(offerUntil(5_000)).endsWith(5_000);

    acks.acknowledge(1);
    assertThat(offerUntil(5_750)).containsExactly(5_750);

    acks.acknowledge(callId);
    assertThat(offerUntil(6_500)).containsExactly(6_000, 6_250, 6_500);
  }
}
