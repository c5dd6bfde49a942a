package io.silkkv.node.latency;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PausesTest {
  private static final long MILLI = 1_000_000;
  private static final long TICK = 60 * MILLI;

  private long gc;
  private long now;
  private final Pauses pauses = new Pauses(time -> gc);

  private void tick(long lateMillis) {
    now += TICK + lateMillis * MILLI;
    pauses.ticked(now, now + TICK);
  }

  @Test
  void aPunctualTimerShowsNoPause() {
    for (int i = 0; i < 1_000; i++) {
      tick(1);
    }

    assertThat(pauses.within(0, now, now)).isEqualTo(new Pauses.Within(0, 0, 0, 0));
  }

  @Test
  void aCollectionIsNoLackOfCpu() {
    tick(0);
    gc = 300 * MILLI;
    tick(280);

    assertThat(pauses.within(0, now, now)).isEqualTo(new Pauses.Within(0, gc, 0, gc));
  }

  @Test
  void aPauseCountsOnlyForTheTimeThatItOverlaps() {
    tick(0);
    long began = now;
    tick(940);
    tick(0);

    assertThat(pauses.within(began, now, now).cpuNanos()).isEqualTo(1_000 * MILLI);
    assertThat(pauses.within(began + 750 * MILLI, now, now).cpuNanos()).isEqualTo(250 * MILLI);
    assertThat(pauses.within(now - TICK, now, now).cpuNanos()).isZero();
  }
}
