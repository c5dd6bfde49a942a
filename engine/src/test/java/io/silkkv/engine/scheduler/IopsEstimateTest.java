package io.silkkv.engine.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.SyncCost;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.IoCounters.Direction;
import io.silkkv.engine.setting.SilkSettings;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The whole controller on a volume whose IOPS are not what it was told, in virtual time. */
class IopsEstimateTest {
  private static final int SAMPLES_PER_SECOND = 50;
  private static final DeviceBudget BANDWIDTH = DeviceBudget.shared(125 << 20);

  private final IoCounters counters = new IoCounters();
  private final SplittableRandom random = new SplittableRandom(1);
  private SilkControl control = control(SilkSettings.DEFAULTS);
  private long now;
  private long syncs;

  // The volume: a token bucket, and a latency below its limit.
  private double iops = 100_000;
  private double burstSeconds = 0.1;
  private double latency = 0.001;
  private double tokens;

  // The load: each caller has one request at a time.
  private int callers = 1;
  private double thinkSeconds = 0.001;
  private IoClass why = IoClass.LOG;
  private double owed;

  /**
   * @param rate requests per second
   * @param queueing the part of the time in which the volume held them up
   */
  private record Result(double rate, double queueing) {}

  private SilkControl control(SilkSettings settings) {
    var limiter = new IoLimiter<>(new PriorityTokenPolicy(true, 0), () -> now, Long.MAX_VALUE);
    var made =
        new SilkControl(settings, counters, new CpuClock(() -> 0, () -> 0), 2, limiter, () -> now);
    made.traffic().countSyncs(new SyncCost(0, 1, 0), () -> syncs, () -> 0);
    made.traffic().countLogBytes(() -> syncs * 4096);
    return made;
  }

  private void measured(long figure) {
    control.calibrate(BANDWIDTH.withIops(figure));
    control.correctIops();
  }

  private Result run(double seconds) {
    int samples = (int) (seconds * SAMPLES_PER_SECOND);
    double rates = 0;
    int queueing = 0;
    for (int sample = 0; sample < samples; sample++) {
      now += 1_000_000_000 / SAMPLES_PER_SECOND;
      control.sample();
      long allowed = why == IoClass.LOG ? control.iops().logSyncs() : control.iops().internalIops();
      double offered = Math.min((double) allowed, callers / (latency + thinkSeconds));
      double rate = Math.min(offered, iops + tokens * SAMPLES_PER_SECOND);
      tokens = Math.min(iops * burstSeconds, tokens + (iops - rate) / SAMPLES_PER_SECOND);
      boolean queues = rate < offered;
      request(rate, queues ? callers / rate - thinkSeconds : latency);
      rates += rate;
      queueing += queues ? 1 : 0;
    }
    return new Result(rates / samples, (double) queueing / samples);
  }

  private void request(double rate, double seconds) {
    for (owed += rate / SAMPLES_PER_SECOND; owed >= 1; owed--) {
      long nanos = (long) (seconds * 1e9 * random.nextDouble(0.5, 1.5));
      if (why == IoClass.LOG) {
        syncs++;
        control.logSynced(nanos);
      } else {
        counters.add(why, Direction.READ, 4096);
        control.requestEnded(why, Direction.READ, nanos);
      }
    }
  }

  private void settle(double seconds) {
    var _ = run(seconds);
  }

  @ParameterizedTest
  @CsvSource({"50, 1, 0.001", "200, 1, 0.001", "200, 16, 0.0001", "200, 8, 0.01"})
  void iopsThatWereMeasuredTooLowSoonHoldNoLogBack(long figure, int logs, double syncSeconds) {
    measured(figure);
    callers = logs;
    latency = syncSeconds;
    double unlimited = callers / (latency + thinkSeconds);
    settle(15);

    assertThat(run(60).rate()).isGreaterThan(0.99 * unlimited);
    assertThat((double) control.iops().deviceIops()).isBetween(0.9 * unlimited, 1.1 * unlimited);
  }

  @Test
  void fsyncsOfUnevenSpeedDoNotKeepTheEstimateLow() {
    measured(200);
    double free = 0;
    double carried = 0;
    for (int step = 0; step < 600; step++) {
      latency = 0.0003 * Math.pow(10, random.nextDouble());
      double rate = run(0.5).rate();
      free += step < 40 ? 0 : 1 / (latency + thinkSeconds);
      carried += step < 40 ? 0 : rate;
    }
    assertThat(carried).isGreaterThan(0.9 * free);
  }

  @Test
  void aVolumeWithoutLogsIsCorrectedByItsBackgroundWork() {
    SilkControl first = control(SilkSettings.DEFAULTS);
    first.correctIops();
    control.follow(first);
    control.calibrate(BANDWIDTH.withIops(200));
    why = IoClass.DEEP;
    callers = 4;
    settle(15);

    assertThat(run(10).rate()).isGreaterThan(1_900);
  }

  @ParameterizedTest
  @CsvSource({"150, 150, 3, 0.1", "150, 150, 3, 1", "50, 300, 8, 0.1", "3000, 3000, 32, 1"})
  void aVolumeWithFewIopsIsKeptJustBelowThem(long figure, int real, int logs, double burst) {
    measured(figure);
    iops = real;
    burstSeconds = burst;
    thinkSeconds = 0.02;
    settle(2);
    callers = logs;
    thinkSeconds = 0.001;
    settle(100);

    Result result = run(600);
    assertThat(result.queueing()).isLessThan(0.004);
    assertThat(result.rate()).isBetween(0.8 * real, 0.95 * real);
  }

  @Test
  void aVolumeThatWasSlowForAWhileAfterItsMeasurementIsFound() {
    measured(300);
    iops = 300;
    thinkSeconds = 0.02;
    settle(2);
    callers = 4;
    thinkSeconds = 0.001;
    settle(60);

    iops = 3_000;
    settle(60);
    assertThat(run(10).rate()).isGreaterThan(1_990);
  }

  @Test
  void aDiskThatIsJustSlowLosesNextToNoFsync() {
    measured(3_000);
    callers = 4;
    settle(10);
    latency = 0.02;

    assertThat(run(300).rate()).isGreaterThan(0.99 * callers / (latency + thinkSeconds));
  }

  @ParameterizedTest
  @ValueSource(strings = {"setting", "policy", "learn=off"})
  void whatAnOperatorHasSetStays(String how) {
    DeviceBudget set = BANDWIDTH.withIops(200);
    SilkSettings usual = SilkSettings.DEFAULTS;
    if (how.equals("setting")) {
      control.calibrate(set);
    } else {
      control =
          control(
              how.equals("policy")
                  ? usual
                      .with(SilkSettings.BUDGET, set.totalBytesPerSecond())
                      .with(SilkSettings.IOPS, 200)
                  : usual.with(SilkSettings.LEARN, false));
      measured(200);
    }
    settle(60);

    assertThat(run(10).rate()).isBetween(160.0, 170.0);
  }
}
