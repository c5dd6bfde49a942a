package io.silkkv.node.net.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SocketWaitTest {
  private static final long MILLI = 1_000_000;

  private final LoopLag lag = new LoopLag(0);
  private final SocketWait wait = new SocketWait();
  private long timerDue = lag.fired(0);
  private long now;

  /** The loop keeps up. */
  private void run(long millis) {
    now += millis * MILLI;
    while (timerDue <= now) {
      timerDue += lag.fired(timerDue);
    }
  }

  private long read(boolean more) {
    wait.read(now, more ? 64 << 10 : 600, lag.nanos(now));
    return wait.nanos() / MILLI;
  }

  @Test
  void anIdleConnectionHasNoWaitEvenIfItsLastReadFilledTheBuffer() {
    assertThat(read(true)).isZero();
    wait.foundEmpty();
    run(150);

    assertThat(read(false)).isZero();
  }

  @Test
  void aPauseCountsForAllThatCameDuringItWhetherOrNotTheTimerRunsFirst() {
    now += 10_000 * MILLI;
    assertThat(read(true)).isEqualTo(9_900);
    timerDue = now + lag.fired(now);
    assertThat(read(true)).isEqualTo(9_900);

    run(50);
    assertThat(read(false)).isEqualTo(9_950);
    assertThat(read(false)).isZero();
  }

  @Test
  void bytesHaveNotWaitedLongerThanSinceTheirSocketWasLastEmpty() {
    now += 2_000 * MILLI;
    assertThat(read(false)).isEqualTo(1_900);

    now += 500 * MILLI;
    assertThat(read(false)).isEqualTo(500);
  }

  @Test
  void pingsBoundTheWaitInASocketThatIsNeverEmpty() {
    long backlogMillis = 1_000;
    Queue<Long> answersDue = new ArrayDeque<>();
    for (int turn = 0; turn < 10_000; turn++) {
      run(10);
      long waited = read(true);
      if (turn > 200) {
        assertThat(waited).isBetween(backlogMillis, backlogMillis + 10);
      }
      if (!answersDue.isEmpty() && answersDue.element() <= now) {
        answersDue.remove();
        wait.pingAnswered();
      }
      if (wait.pings()) {
        answersDue.add(now + backlogMillis * MILLI);
      }
    }
  }

  @Test
  void aBacklogAtTheSenderCountsThoughEachReadEmptiesTheSocket() {
    assertThat(waitAfterSlowTurns(4_000)).isBetween(4_000L, 4_400L);
    assertThat(wait.mayHaveBacklog()).isTrue();
  }

  @Test
  void aSenderWithoutABacklogWaitsForOneTurn() {
    assertThat(waitAfterSlowTurns(0)).isEqualTo(200);
  }

  /** Turns of 200 ms, in which a small TCP window never lets the buffer fill. */
  private long waitAfterSlowTurns(long backlogMillis) {
    Queue<Long> answersDue = new ArrayDeque<>();
    for (int turn = 0; turn < 100; turn++) {
      now += 200 * MILLI;
      wait.read(now, turn % 3 == 2 ? 6_000 : 45_000, 200 * MILLI);
      if (!answersDue.isEmpty() && answersDue.element() <= now) {
        answersDue.remove();
        wait.pingAnswered();
      }
      if (wait.pings()) {
        answersDue.add(now + backlogMillis * MILLI);
      }
    }
    return wait.nanos() / MILLI;
  }

  @Test
  void aClientThatAnswersNoPingGetsALimitedNumber() {
    int pings = 0;
    for (int turn = 0; turn < 10_000; turn++) {
      run(10);
      read(true);
      pings += wait.pings() ? 1 : 0;
    }

    assertThat(pings).isEqualTo(256);
  }

  @Test
  void theLongestLagIsToldWhileItLastsAndOnceAfterwards() {
    now += 400 * MILLI;
    assertThat(lag.takeLongestNanos(now)).isEqualTo(300 * MILLI);
    timerDue = now + lag.fired(now);
    run(500);
    assertThat(lag.takeLongestNanos(now)).isEqualTo(300 * MILLI);
    assertThat(lag.takeLongestNanos(now)).isZero();
  }
}
