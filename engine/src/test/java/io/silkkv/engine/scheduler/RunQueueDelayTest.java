package io.silkkv.engine.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.IoCounters.Direction;
import io.silkkv.engine.setting.SilkSettings;
import org.junit.jupiter.api.Test;

/** One compaction on a volume of 80 MB/s, in virtual time. */
class RunQueueDelayTest {
  private static final long MILLI = 1_000_000;
  private static final long VOLUME = 80_000_000;

  private long now;
  private long waited;
  private int asked;
  private final IoCounters counters = new IoCounters();
  private final SilkControl control =
      new SilkControl(
          SilkSettings.DEFAULTS
              .with(SilkSettings.BUDGET, VOLUME)
              .with(SilkSettings.READ, VOLUME / 2)
              .with(SilkSettings.WRITE, VOLUME / 2),
          counters,
          new CpuClock(() -> -1, () -> 0, this::ask, () -> -1, () -> 0),
          2,
          new IoLimiter<>(new PriorityTokenPolicy(true, 0), () -> now, Long.MAX_VALUE),
          () -> now);

  private long ask() {
    asked++;
    return waited;
  }

  /**
   * Ten seconds of reads and writes. Every fifth request is delayed.
   *
   * @param between wait for a processor before that request
   */
  private void run(long inVolume, long forProcessor, long between) {
    long end = now + 10_000 * MILLI;
    for (int i = 0; now < end; i++) {
      boolean held = i % 5 == 0;
      now += held ? between : 0;
      waited += held ? between : 0;
      control.requestBegins(IoClass.L0);
      long took = 2 * MILLI + (held ? inVolume + forProcessor : 0);
      now += took;
      waited += held ? forProcessor : 0;
      Direction direction = i % 2 == 0 ? Direction.READ : Direction.WRITE;
      counters.add(IoClass.L0, direction, IoRequest.USUAL_BYTES);
      control.requestEnded(IoClass.L0, direction, took);
      control.sample();
    }
  }

  private long capacity() {
    return control.statistics("silk").trustedRate();
  }

  @Test
  void aStarvedProcessDoesNotDistrustItsVolume() {
    run(0, 0, 0);
    run(0, 12 * MILLI, 0);

    assertThat(capacity()).isGreaterThanOrEqualTo(VOLUME);
  }

  @Test
  void aCongestedVolumeIsSeenAlsoByAStarvedProcess() {
    run(0, 0, 0);
    run(12 * MILLI, 2 * MILLI, 6 * MILLI);

    assertThat(capacity()).isLessThan(VOLUME * 3 / 4);
  }

  @Test
  void theSystemIsAskedOnlyAroundSlowRequests() {
    run(0, 0, 0);
    assertThat(asked).isZero();

    run(0, 12 * MILLI, 0);
    run(0, 0, 0);
    int afterwards = asked;
    run(0, 0, 0);
    assertThat(asked).isPositive().isLessThanOrEqualTo(afterwards + 1);
  }

  @Test
  void waitsAreTheSecondNumberOfTheKernelsStatistics() {
    assertThat(CpuClock.waitedIn("1200 217888 7\n")).isEqualTo(217_888);
    assertThat(CpuClock.waitedIn("")).isZero();
    assertThat(CpuClock.waitedIn("a b c")).isZero();
  }
}
