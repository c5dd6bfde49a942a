package io.silkkv.engine.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.IoStatistics;
import io.silkkv.engine.api.SyncCost;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.setting.SilkSettings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The whole controller on a volume of 140 MB/s without a limit on IOPS, in virtual time. */
class BurstTest {
  private static final long MB = 1_000_000;
  private static final int PAGE = 4096;

  /** With its page, an fsync costs 20,000 bytes. */
  private static final SyncCost COST = new SyncCost(20_000 - PAGE, 2, 0);

  private long now;
  private long logBytes;
  private long logSyncs;
  private final SilkControl control =
      new SilkControl(
          SilkSettings.DEFAULTS.with(SilkSettings.BUDGET, 140 * MB),
          new IoCounters(),
          new CpuClock(() -> 0, () -> 0),
          2,
          new IoLimiter<>(new PriorityTokenPolicy(true, 0), () -> now, Long.MAX_VALUE),
          () -> now);

  @BeforeEach
  void count() {
    control.countTraffic(() -> logBytes, () -> 0);
    control.traffic().countSyncs(COST, () -> logSyncs, () -> logSyncs);
  }

  /** Logs entries of so many bytes a second, in 2,000 fsyncs. */
  private IoStatistics run(int seconds, long rate) {
    for (int sample = 0; sample < seconds * 100; sample++) {
      now += 10_000_000;
      logSyncs += 20;
      logBytes += rate / 100 + 20 * PAGE;
      control.sample();
    }
    return control.statistics("silk");
  }

  @Test
  void aBurstPausesDeepWorkAndGivesTheFsyncsWhatEntriesAndFlushesLeave() {
    assertThat(run(5, 30 * MB).deepPaused()).isTrue();
    assertThat(control.iops().logSyncs()).isBetween(2_565L, 2_585L);
    assertThat(run(5, 40 * MB).deepPaused()).isTrue();
    assertThat(control.iops().logSyncs()).isBetween(1_440L, 1_460L);
    assertThat(run(5, 70 * MB).deepPaused()).isTrue();
    assertThat(control.iops().logSyncs()).as("a twentieth").isBetween(345L, 355L);

    assertThat(run(2, MB).deepPaused()).isFalse();
    assertThat(control.iops().logSyncs()).isZero();
  }

  @Test
  void zerosAheadOfTheEntriesMakeNoBurst() {
    control.traffic().countZeros(() -> (logBytes - logSyncs * PAGE) / 2);

    assertThat(run(5, 40 * MB).deepPaused()).isFalse();
  }

  @Test
  void writesFarBelowTheLimitAreNoBurstHoweverMuchTheirFsyncsCost() {
    assertThat(run(5, 20 * MB).deepPaused()).isFalse();
    assertThat(control.iops().logSyncs()).isZero();
  }

  @Test
  void aLoadThatLastsIsNoBurst() {
    assertThat(run(180, 30 * MB).deepPaused()).isFalse();
    assertThat(control.iops().logSyncs()).isZero();
  }

  @Test
  void burstsThatComeAgainAndAgainStayBursts() {
    for (int cycle = 0; cycle < 10; cycle++) {
      assertThat(run(30, 30 * MB).deepPaused()).isTrue();
      assertThat(run(30, MB).deepPaused()).isFalse();
    }
  }
}
