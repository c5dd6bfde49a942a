package io.silkkv.engine.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.SyncCost;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.IoCounters.Direction;
import io.silkkv.engine.setting.SilkSettings;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The whole controller and its token policy on a volume of 3,000 IOPS, in virtual time. */
class RequestShareTest {
  private static final DeviceBudget VOLUME = DeviceBudget.shared(125 << 20).withIops(3_000);

  private long now;
  private long logSyncs;
  private long extensions;
  private final IoCounters counters = new IoCounters();
  private final PriorityTokenPolicy ledger = new PriorityTokenPolicy(true, 0);
  private final SilkControl control =
      new SilkControl(
          SilkSettings.DEFAULTS
              .with(SilkSettings.BUDGET, VOLUME.totalBytesPerSecond())
              .with(SilkSettings.IOPS, (int) VOLUME.iops()),
          counters,
          new CpuClock(() -> 0, () -> 0),
          2,
          new IoLimiter<>(ledger, () -> now, Long.MAX_VALUE),
          () -> now);

  @BeforeEach
  void count() {
    control.traffic().countSyncs(new SyncCost(20_000, 2, 0), () -> logSyncs, () -> extensions);
  }

  /**
   * Runs five seconds of a load per second, and returns the small reads per second that a greedy
   * compaction gets.
   */
  private long run(int reads, int syncs, boolean extending) {
    long granted = 0;
    IoRequest open = ask();
    for (int millis = 0; millis < 5_000; millis++) {
      now += 1_000_000;
      if (millis % 10 == 0) {
        IntStream.range(0, reads / 100)
            .forEach(i -> counters.add(IoClass.CLIENT_READ, Direction.READ, 4096));
        logSyncs += syncs / 100;
        extensions += extending ? syncs / 100 : 0;
        control.sample();
      }
      for (ledger.advance(now); open.granted(); open = ask()) {
        counters.add(IoClass.DEEP, Direction.READ, 4096);
        granted++;
      }
    }
    ledger.remove(open);
    return granted / 5;
  }

  private IoRequest ask() {
    IoRequest request = new IoRequest(IoClass.DEEP, Direction.READ, 4096, 0, null, null);
    ledger.add(request, now);
    ledger.advance(now);
    return request;
  }

  @Test
  void backgroundWorkGetsTheRequestsThatReadsAndLogsLeave() {
    assertThat(run(0, 0, false)).isBetween(2_750L, 2_900L);
    assertThat(run(1_000, 1_000, false)).isBetween(780L, 900L);
    assertThat(control.iops().clientIops()).isEqualTo(2_000);
    assertThat(run(3_000, 1_000, false)).as("the floor, in large requests").isBetween(45L, 60L);
  }

  @Test
  void unknownIopsLimitNothing() {
    control.calibrate(VOLUME.withIops(0));

    assertThat(run(1_000, 1_000, false)).isGreaterThan(20_000);
    assertThat(control.iops().logSyncs()).isZero();
  }

  @Test
  void theLogsGetWhatReadsLeaveByWhatTheirFsyncsCost() {
    run(1_000, 400, false);
    assertThat(control.iops().logSyncs()).isBetween(1_440L, 1_460L);
    run(1_000, 400, true);
    assertThat(control.iops().logSyncs()).isBetween(475L, 490L);
    run(5_000, 400, false);
    assertThat(control.iops().logSyncs()).isBetween(290L, 300L);
  }

  @Test
  void aFloorThatNothingUsesCostsTheLogsNothing() {
    control.calibrate(DeviceBudget.shared(4L << 30).withIops(3_000));
    for (int sample = 0; sample < 500; sample++) {
      now += 10_000_000;
      logSyncs += 10;
      control.sample();
    }
    assertThat(control.iops().logSyncs()).isEqualTo(2_550);

    run(0, 1_000, false);
    assertThat(control.iops().logSyncs()).as("in use").isEqualTo(300);
  }

  @Test
  void theCountHasTheMetadataOfEveryFsyncThatChangesAny() {
    logSyncs = 10;
    extensions = 1;
    counters.add(IoClass.FLUSH, Direction.WRITE, 1_000);
    counters.addSync(IoClass.FLUSH);
    counters.add(IoClass.REPLICATION, Direction.WRITE, 7);

    assertThat(control.iops().countedRequests()).isEqualTo(10 + 2 + 1 + 2);
    assertThat(control.iops().countedBytes()).isEqualTo(1_000 + 2 * 20_000);
  }
}
