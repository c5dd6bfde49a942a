package io.silkkv.ops.bench.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class MachineWatchTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long MILLI = 1_000_000L;

  private final AtomicLong clock = new AtomicLong();
  private final MachineWatch watch = new MachineWatch(clock::get);

  @Test
  void eachSecondOfTheLoadHasTheLongestStandstillThatReachedIntoIt() {
    long began = 100 * SECOND;
    watch.add(began - 50 * MILLI, began - 10 * MILLI);
    watch.add(began + 100 * MILLI, began + 103 * MILLI);
    watch.add(began + 200 * MILLI, began + 205 * MILLI);
    watch.add(began + 300 * MILLI, began + 302 * MILLI);
    watch.add(began + 2 * SECOND - 4 * MILLI, began + 2 * SECOND + 8 * MILLI);
    watch.add(began + 4 * SECOND, began + 5 * SECOND);
    hear(began + SECOND + 7 * MILLI, 1);
    hear(began + 2 * SECOND, 2);
    hear(began + 3 * SECOND + 30 * MILLI, 3);

    assertThat(watch.perSecond(4)).containsExactly(5 * MILLI, 12 * MILLI, 12 * MILLI, 0L);
  }

  @Test
  void aLoadThatWasNeverHeardOfHadNoStandstills() {
    watch.add(0, SECOND);

    assertThat(watch.perSecond(2)).containsExactly(0L, 0L);
  }

  private void hear(long now, double elapsedSeconds) {
    clock.set(now);
    watch.heard(elapsedSeconds);
  }
}
