package io.silkkv.node.platform.latency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ProcessPausesTest {
  private static final long MILLI = 1_000_000;
  private static final long TICK = ProcessPauses.TICK_NANOS;

  private long gc;
  private long now;
  private final ProcessPauses pauses = new ProcessPauses(() -> gc / MILLI, 0);
  private long due = pauses.ticked(0);

  private void tick(long lateMillis) {
    now = due + lateMillis * MILLI;
    due = pauses.ticked(now);
  }

  @Test
  void aPunctualTimerShowsNoPause() {
    for (int i = 0; i < 1_000; i++) {
      tick(1);
    }

    assertThat(pauses.within(0, now, now)).isEqualTo(new ProcessPauses.Within(0, 0, 0, 0));
  }

  @Test
  void aCollectionIsNoLackOfCpu() {
    tick(0);
    gc = 300 * MILLI;
    tick(280);

    assertThat(pauses.within(0, now, now)).isEqualTo(new ProcessPauses.Within(0, gc, 0, gc));
  }

  @Test
  void aPauseCountsOnlyForTheTimeThatItOverlaps() {
    tick(0);
    long began = now;
    tick(1_000);
    long ended = now;
    tick(0);

    assertThat(pauses.within(began, now, now).cpuNanos()).isEqualTo(1_000 * MILLI + TICK);
    assertThat(pauses.within(ended - 250 * MILLI, now, now).cpuNanos())
        .isCloseTo(250 * MILLI, within(1L));
    assertThat(pauses.within(ended, now, now).cpuNanos()).isZero();
  }

  @Test
  void eachTickThatAPauseHasSwallowedIsLateToo() {
    tick(50);
    long began = now;
    tick(0);
    tick(125);

    assertThat(pauses.latenessSince(began))
        .isEqualTo(new ProcessPauses.Lateness((2 * TICK + TICK) / 4, 2 * TICK));
    assertThat(due % TICK).as("the ticks stay in step").isZero();
  }

  @Test
  void theCollectorsAreAskedOnceAMillisecond() {
    ProcessPauses counted = new ProcessPauses(new AtomicLong(7)::getAndIncrement, -5);

    assertThat(counted.gcNanos(-5)).isEqualTo(7_000_000);
    assertThat(counted.gcNanos(999_994)).isEqualTo(7_000_000);
    assertThat(counted.gcNanos(999_995)).isEqualTo(8_000_000);
  }
}
