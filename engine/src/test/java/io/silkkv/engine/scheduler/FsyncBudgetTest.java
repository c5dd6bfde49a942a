package io.silkkv.engine.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.scheduler.BandwidthController.Moved;
import io.silkkv.engine.scheduler.BandwidthController.Verdicts;
import io.silkkv.engine.scheduler.CapacityEstimator.Verdict;
import io.silkkv.engine.setting.SilkSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Logs and compactions that each take what the controller allows, in virtual time. */
class FsyncBudgetTest {
  private static final double MB = 1e6;
  private static final int LOOKS_PER_SECOND = 50;

  /** An fsync on ext4 that makes its file longer. */
  private static final int SYNC_BYTES = 24_000;

  private static final int SYNC_REQUESTS = 3;

  /** Bytes that flushes and compactions move for one that is logged. */
  private static final int AMPLIFICATION = 6;

  private BandwidthController controller = volume(3_000);
  private long now;
  private double syncs;
  private double logged;
  private double moved;
  private double requests;
  private double due;
  private Verdicts verdicts = Verdicts.UNKNOWN;

  private static BandwidthController volume(long iops) {
    return new BandwidthController(
        SilkSettings.DEFAULTS.on(DeviceBudget.shared((long) (125 * MB)).withIops(iops)), 2);
  }

  /** Returns the fsyncs per second that were made of those that were wanted. */
  private double run(int seconds, double entryBytes, double wanted) {
    double before = syncs;
    for (int sample = 0; sample < seconds * LOOKS_PER_SECOND; sample++) {
      IoAllocation given = controller.current();
      long allowed = given.requests().logSyncs();
      syncs += (allowed == 0 ? wanted : Math.min(wanted, (double) allowed)) / LOOKS_PER_SECOND;
      logged += entryBytes / LOOKS_PER_SECOND;
      due += AMPLIFICATION * entryBytes / LOOKS_PER_SECOND;
      double rate = (double) given.internal().total();
      if (given.requests().internal() > 0) {
        rate = Math.min(rate, (double) given.requests().internal() * given.requestBytes());
      }
      double step = Math.min(due, rate / LOOKS_PER_SECOND);
      due -= step;
      moved += step;
      requests += step / given.requestBytes();
      now += 1_000_000_000 / LOOKS_PER_SECOND;
      var _ = controller.sample(sample());
    }
    return (syncs - before) / seconds;
  }

  private BandwidthController.Sample sample() {
    long count = (long) syncs;
    return new BandwidthController.Sample(
        now,
        new RequestShare.Totals(
            count, count * SYNC_BYTES, count * SYNC_REQUESTS, 0, (long) requests),
        new Moved(0, (long) logged + count * SYNC_BYTES),
        new Moved((long) moved / 2, (long) moved / 2),
        0,
        0,
        new BandwidthController.Needs(0, 0, due, false),
        verdicts);
  }

  @ParameterizedTest
  @CsvSource({"0, 14", "3000, 14", "1000, 12"})
  void fsyncsYieldUntilCompactionKeepsUp(long iops, int entryMegabytes) {
    controller = volume(iops);
    var _ = run(600, entryMegabytes * MB, 3_000);
    double backlog = due;

    assertThat(run(60, entryMegabytes * MB, 3_000)).isGreaterThan(100);
    assertThat(due).isLessThanOrEqualTo(backlog);
  }

  @Test
  void fsyncsKeepATwentiethOfTheBandwidthInAnOverload() {
    var _ = run(600, 20 * MB, 3_000);

    assertThat(run(10, 20 * MB, 3_000) * SYNC_BYTES / MB).isBetween(6.0, 6.5);
  }

  @Test
  void noFsyncWaitsWhileTheVolumeHasCapacityForBoth() {
    assertThat(run(600, 8 * MB, 500)).isGreaterThan(499);
  }

  @Test
  void theBacklogOfAnEarlierLoadDelaysNoLightOne() {
    due = 100_000 * MB;

    assertThat(run(300, MB, 700)).isGreaterThan(699);
    assertThat(due).isPositive();
  }

  @ParameterizedTest
  @CsvSource({"0, 800, 128", "100000, 800, 128", "3000, 100, 128", "3000, 800, 256"})
  void backgroundRequestsAreLargeOnlyWhileIopsAreShort(long iops, int syncsPerSecond, int kib) {
    controller = volume(iops);
    var _ = run(10, 8 * MB, syncsPerSecond);

    assertThat(controller.current().requestBytes()).isEqualTo(kib << 10);
  }

  @ParameterizedTest
  @CsvSource({"300, 32", "0, 128"})
  void theyAreSmallOnASlowVolumeThatHasTheIops(long iops, int kib) {
    controller =
        new BandwidthController(
            SilkSettings.DEFAULTS.on(DeviceBudget.shared((long) (4 * MB)).withIops(iops)), 2);
    var _ = run(10, 0.2 * MB, 10);

    assertThat(controller.current().requestBytes()).isEqualTo(kib << 10);
  }

  @ParameterizedTest
  @CsvSource({"3000, true", "100000, false"})
  void aQueueCostsNoBandwidthWhileTheIopsAreNearerToTheirLimit(long iops, boolean keeps) {
    controller = volume(iops);
    var unused = run(10, 8 * MB, 700);
    long before = controller.current().internal().writes();

    verdicts = new Verdicts(Verdict.CLEAR, Verdict.CONGESTED);
    unused = run(1, 8 * MB, 700);

    assertThat(controller.current().internal().writes() > 0.9 * (double) before).isEqualTo(keeps);
    assertThat(controller.collisions()).isPositive();
  }

  /** A look sees an fsync or none. */
  @Test
  void aSlowVolumeIsUsedUp() {
    controller =
        new BandwidthController(
            SilkSettings.DEFAULTS.on(DeviceBudget.shared((long) (12 * MB)).withIops(150)), 2);
    due = 100_000 * MB;
    var _ = run(60, 0, 10);

    assertThat((moved + syncs * SYNC_BYTES) / 60 / MB).isGreaterThan(11.2);
  }
}
