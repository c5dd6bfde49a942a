package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SlowReadsTest {
  private static final long MILLI = 1_000_000;

  private final List<Attempt> slow = new ArrayList<>();
  private long now;
  private Runnable timer;
  private long timerDue;
  private int timers;
  private final SlowReads reads = new SlowReads(() -> now, this::setTimer, slow::add);

  private void setTimer(Runnable task, long delay) {
    assertThat(timer).isNull();
    timer = task;
    timerDue = now + delay;
    timers++;
  }

  private void pass(long nanos) {
    long end = now + nanos;
    while (timer != null && timerDue <= end) {
      Runnable due = timer;
      timer = null;
      now = timerDue;
      due.run();
    }
    now = end;
  }

  private Attempt begin() {
    Operation<?> get = new GetOperation(ByteString.copyFromUtf8("key"), Long.MAX_VALUE);
    NodeStream unconnected = new NodeStream("n1:7400", null, null, () -> now, null, 0, null);
    Attempt attempt = new Attempt(get, null, "n1", unconnected, null, null, now);
    get.begin(attempt);
    reads.watch(attempt);
    return attempt;
  }

  private void read(long nanos) {
    Attempt attempt = begin();
    pass(nanos);
    attempt.operation().endAttempt();
  }

  @Test
  void eachSlowReadIsToldOnceAndNotBeforeTheFloor() {
    Attempt first = begin();
    Attempt quick = begin();
    pass(MILLI);
    Attempt later = begin();
    quick.operation().endAttempt();
    pass(SlowReads.MIN_NANOS - MILLI - 1);
    assertThat(slow).isEmpty();
    pass(1);
    assertThat(slow).containsExactly(first);
    pass(1000 * MILLI);
    assertThat(slow).containsExactly(first, later);
  }

  @Test
  void quickReadsShareTimersAndAnIdleClientHasNone() {
    for (int i = 0; i < 10_000; i++) {
      read(MILLI / 100);
    }
    pass(SlowReads.MIN_NANOS);
    assertThat(slow).isEmpty();
    assertThat(timers).isLessThan(25);
    assertThat(timer).isNull();
  }

  @Test
  void oneReadInTwentyIsSlowWhateverTheLatencyHasBecome() {
    SplittableRandom random = new SplittableRandom(1);
    for (long most : new long[] {200 * MILLI, 20 * MILLI}) {
      for (int i = 0; i < 20_000; i++) {
        if (i == 10_000) {
          slow.clear();
        }
        read(random.nextLong(most));
      }
      assertThat(slow).hasSizeBetween(450, 550);
    }
  }

  @Test
  void theEstimateHasALimit() {
    for (int i = 0; i < 2000; i++) {
      read(SlowReads.MAX_NANOS + 1);
    }
    assertThat(slow).hasSize(2000);
  }
}
