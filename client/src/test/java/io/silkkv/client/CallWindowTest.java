package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.client.CallWindow.Sample;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallWindowTest {
  private static final long MILLI = 1_000_000;

  private final CallWindow window = new CallWindow(2_000 * MILLI, 0);
  private final Queue<Sample> atNode = new ArrayDeque<>();
  private long now;
  private long deadlineMillis = 5_000;

  private Sample sample(long sentNanos, long tookNanos, int ahead) {
    return new Sample(sentNanos, tookNanos, ahead, deadlineMillis * MILLI);
  }

  /** A node that serves its calls in order, and a client with so many to send each millisecond. */
  private int run(int millis, int offered, int served) {
    int answered = 0;
    for (int i = 0; i < millis; i++) {
      now += MILLI;
      for (int call = 0; call < served && !atNode.isEmpty(); call++, answered++) {
        Sample sent = atNode.remove();
        window.answered(sample(sent.sentNanos(), now - sent.sentNanos(), sent.ahead()), now);
        window.leave();
      }
      for (int call = 0; call < offered && window.hasCapacity(); call++) {
        atNode.add(sample(now, 0, window.enter()));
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
    window.answered(sample(0, 0, 1), 0);
    // At exactly the target, the calls ahead and the constant part are enough.
    window.unanswered(sample(0, 1_000 * MILLI, calls - CallWindow.MIN_CALLS), 0);
    assertThat(capacity()).isEqualTo(calls);
  }

  private int capacity() {
    int capacity = 0;
    for (; window.hasCapacity() && capacity < 100_000; capacity++) {
      window.enter();
    }
    for (int i = 0; i < capacity; i++) {
      window.leave();
    }
    return capacity;
  }

  @ParameterizedTest
  @CsvSource({"60000, 500", "5000, 500", "1000, 250", "200, 100"})
  void aFloodKeepsTheNodeBusyWithAQueueThatFitsItsTimeout(int deadline, int queueMillis) {
    deadlineMillis = deadline;
    hold(1_000);
    run(20_000, 10, 1);

    assertThat(run(10_000, 10, 1)).isEqualTo(10_000);
    assertThat(atNode.size()).isBetween(queueMillis, queueMillis + 3 * CallWindow.MIN_CALLS);
  }

  @Test
  void theLimitIsGoneSoonAfterTheNodeIsQuickAgain() {
    run(20_000, 10, 1);

    run(100, 5_000, 5_000);

    assertThat(run(100, 5_000, 5_000)).isEqualTo(500_000);
  }

  @Test
  void aNodeThatIsSlowEvenForFewCallsStillGetsLargeBatches() {
    limitTo(20);

    int calls = 0;
    for (int round = 1; round <= 8; round++) {
      calls = capacity();
      for (int ahead = 1; ahead <= calls; ahead++) {
        now = (round + 1) * 2_000L * MILLI;
        window.answered(sample(now - 2_000 * MILLI, 2_000 * MILLI, ahead), now);
      }
    }

    assertThat(calls).isGreaterThan(100);
  }

  @ParameterizedTest
  @CsvSource({"0, false", "1000, true"})
  void atTheSameLatencyOnlyAFloodYields(int heldCalls, boolean limited) {
    window.answered(sample(0, 1_000 * MILLI, 1), 1_000 * MILLI);
    hold(heldCalls);

    window.answered(sample(1_000 * MILLI, 2_000 * MILLI, 100), 3_000 * MILLI);

    assertThat(window.isLimited()).isEqualTo(limited);
  }

  @Test
  void aFloodIsNotLetLooseOnTheNextLeader() {
    limitTo(100);
    hold(1_000);

    window.age(10_000 * MILLI);

    assertThat(capacity()).isEqualTo(100);
  }

  @Test
  void underALightLoadALimitEndsSecondsAfterItsCause() {
    window.refused(sample(0, 0, 1), 0);
    run(4_000, 1, 1);
    window.age(now);
    assertThat(window.isLimited()).isTrue();

    run(1, 1, 1);
    window.age(now);
    assertThat(window.isLimited()).isFalse();
  }

  @Test
  void aDeadlineBelowTheRoundTripIsNoCongestion() {
    deadlineMillis = 300;
    window.unanswered(sample(0, 300 * MILLI, 50), 300 * MILLI);
    window.answered(new Sample(0, 400 * MILLI, 50, 5_000 * MILLI), 400 * MILLI);
    window.unanswered(sample(400 * MILLI, 300 * MILLI, 50), 700 * MILLI);

    assertThat(window.isLimited()).isFalse();
  }

  @Test
  void aCallThatExpiresUnheardLimitsTheWindowButTellsNoLatency() {
    deadlineMillis = 900;
    window.answered(sample(0, MILLI, 1), MILLI);

    window.unheard(sample(MILLI, 900 * MILLI, 100), 901 * MILLI);

    assertThat(capacity()).isBetween(CallWindow.MIN_CALLS, 99);
    assertThat(window.latencyNanos(901 * MILLI)).isEqualTo(MILLI);
  }

  @Test
  void missedCallsAddUpUntilOneIsServedOrRefused() {
    assertThat(window.stalledNanos(MILLI)).isZero();
    window.missed(100 * MILLI);
    window.missed(150 * MILLI);
    assertThat(window.stalledNanos(400 * MILLI)).isEqualTo(300 * MILLI);

    window.answered(sample(400 * MILLI, MILLI, 1), 401 * MILLI);
    assertThat(window.stalledNanos(500 * MILLI)).isZero();

    window.missed(500 * MILLI);
    window.refused(sample(600 * MILLI, MILLI, 1), 601 * MILLI);
    assertThat(window.stalledNanos(700 * MILLI)).isZero();
  }

  @Test
  void aSlowCallThatOthersHaveOvertakenLimitsNothing() {
    window.answered(sample(10 * MILLI, MILLI, 51), 11 * MILLI);

    window.answered(sample(0, 1_500 * MILLI, 50), 1_500 * MILLI);

    assertThat(capacity()).isEqualTo(100_000);
  }

  @Test
  void aRefusalAtTheEndOfABatchOfRepliesCostsOnlyAQuarter() {
    limitTo(100);
    hold(200);
    window.enter();

    window.refused(sample(0, MILLI, 100), MILLI);
    window.leave();

    assertThat(capacity()).isEqualTo(75);
  }

  @Test
  void refusalsOfCallsThatWereSentTogetherCountOnce() {
    run(1, 100, 0);
    now += MILLI;

    for (int i = 0; i < 100; i++) {
      window.refused(atNode.remove(), now);
      window.leave();
    }

    assertThat(capacity()).isEqualTo(75);
  }
}
