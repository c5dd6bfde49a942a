package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.client.CallWindow.Sample;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class CallWindowTest {
  private static final long MILLI = 1_000_000;

  private final CallWindow window = new CallWindow(2_000 * MILLI, 0);
  private final Queue<Sample> atNode = new ArrayDeque<>();
  private long now;

  /** A node that serves its calls in order, and a client with so many to send each millisecond. */
  private int run(int millis, int offered, int served) {
    int answered = 0;
    for (int i = 0; i < millis; i++) {
      now += MILLI;
      for (int call = 0; call < served && !atNode.isEmpty(); call++, answered++) {
        Sample sent = atNode.remove();
        window.answered(new Sample(sent.sentNanos(), now - sent.sentNanos(), sent.ahead()), now);
        window.leave();
      }
      for (int call = 0; call < offered && window.hasRoom(); call++) {
        atNode.add(new Sample(now, 0, window.enter()));
      }
    }
    return answered;
  }

  private void hold(int calls) {
    for (int i = 0; i < calls; i++) {
      window.held().add(new GetOperation(ByteString.copyFromUtf8("k"), Long.MAX_VALUE));
    }
  }

  private void limitTo(int calls) {
    // At exactly the wanted latency, the calls ahead and the constant part are enough.
    window.timedOut(new Sample(0, 1_200 * MILLI, calls - CallWindow.LEAST_CALLS), 0);
    assertThat(room()).isEqualTo(calls);
  }

  private int room() {
    int room = 0;
    for (; window.hasRoom() && room < 100_000; room++) {
      window.enter();
    }
    for (int i = 0; i < room; i++) {
      window.leave();
    }
    return room;
  }

  @Test
  void aFloodKeepsTheNodeBusyWithAboutASecondOfCalls() {
    run(20_000, 10, 1);

    assertThat(run(10_000, 10, 1)).isEqualTo(10_000);
    assertThat(atNode.size()).isBetween(1_000, 1_300);
  }

  @Test
  void theLimitIsGoneSoonAfterTheNodeIsQuickAgain() {
    run(20_000, 10, 1);

    run(100, 5_000, 5_000);

    assertThat(run(100, 5_000, 5_000)).isEqualTo(500_000);
  }

  @Test
  void aNodeThatIsSlowEvenForFewCallsStillGetsLargeBatches() {
    window.timedOut(new Sample(0, 2_000 * MILLI, 1), 2_000 * MILLI);

    int calls = 0;
    for (int round = 1; round <= 8; round++) {
      calls = room();
      for (int ahead = 1; ahead <= calls; ahead++) {
        now = (round + 1) * 2_000L * MILLI;
        window.answered(new Sample(now - 2_000 * MILLI, 2_000 * MILLI, ahead), now);
      }
    }

    assertThat(calls).isGreaterThan(100);
  }

  @Test
  void atASlowNodeAModestClientDoesNotGiveWay() {
    assertThat(roomAfterTwiceTheLeastLatency(0)).isGreaterThan(100);
  }

  @Test
  void atASlowNodeAFloodGivesWay() {
    assertThat(roomAfterTwiceTheLeastLatency(5_000)).isLessThan(100);
  }

  private int roomAfterTwiceTheLeastLatency(int waitingCalls) {
    limitTo(100);
    window.answered(new Sample(0, 1_000 * MILLI, 1), 1_000 * MILLI);
    hold(waitingCalls);
    window.answered(new Sample(1_000 * MILLI, 2_000 * MILLI, 100), 3_000 * MILLI);
    return room();
  }

  @Test
  void aSlowCallThatOthersHaveOvertakenLimitsNothing() {
    window.answered(new Sample(10 * MILLI, MILLI, 2), 11 * MILLI);

    window.answered(new Sample(0, 1_500 * MILLI, 1), 1_500 * MILLI);

    assertThat(room()).isEqualTo(100_000);
  }

  @Test
  void aRefusalAtTheEndOfABatchOfRepliesCostsOnlyAQuarter() {
    limitTo(100);
    hold(200);
    window.enter();

    window.refused(new Sample(0, MILLI, 100), MILLI);
    window.leave();

    assertThat(room()).isEqualTo(75);
  }

  @Test
  void refusalsOfCallsThatWereSentTogetherCountOnce() {
    run(1, 100, 0);
    now += MILLI;

    for (int i = 0; i < 100; i++) {
      window.refused(atNode.remove(), now);
      window.leave();
    }

    assertThat(room()).isEqualTo(75);
  }
}
