package io.silkkv.node.admission;

import java.time.InstantSource;
import java.util.concurrent.TimeUnit;

/**
 * Finds how far background work must give way, from the delay that it causes foreground calls.
 *
 * <p>A <i>calibration</i> holds the pressure at 1 for two seconds, and measures the calm p95 of
 * reads and of writes. From then on a call is <i>late</i> if it takes over 1.5 times that, plus a
 * millisecond. The pressure falls while fewer than 5% of the calls are late, and rises otherwise.
 * Calls that stay late under full pressure are not late because of background work, so that starts
 * another calibration.
 *
 * <p>Any thread records and reads the pressure. All other fields are confined to the thread that
 * ticks.
 */
final class DelayController {
  /** A node cannot see how long a call waited in its socket, so some pressure always stays. */
  static final double LEAST_PRESSURE = 1.0 / 16;

  private static final double LATE_SHARE = 0.05;
  private static final double LATE_FACTOR = 1.5;

  /** A get from memory may take many times as long before a client notices. */
  private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** A step needs both this time and these calls. */
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final int STEP_CALLS = 20;

  /** Without late calls, a step lowers the pressure by this part. */
  private static final double GAIN = 0.1;

  /** One garbage collection must not stop the background. */
  private static final double LARGEST_RISE = 1.5;

  /** Of a calibration: first the other nodes hear of the pressure, then it measures. */
  private static final long PHASE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * Calm latency may also fall, unseen beside background work. The wall clock makes nodes calibrate
   * together; otherwise a node with many neighbours would always wait for one of them.
   */
  private static final long CALIBRATION_PERIOD_MILLIS = TimeUnit.SECONDS.toMillis(30);

  private enum Phase {
    SETTLING,
    MEASURING,
    STEERING
  }

  private final InstantSource wall;
  private final Delays reads = new Delays();
  private final Delays writes = new Delays();

  private volatile Phase phase = Phase.SETTLING;
  private volatile double steered = 1;

  private long phaseNanos;
  private long calibratedPeriod;
  private long lateReadNanos;
  private long lateWriteNanos;

  DelayController(InstantSource wall) {
    this.wall = wall;
  }

  void record(boolean write, long nanos) {
    (write ? writes : reads).record(nanos);
  }

  double pressure() {
    return phase == Phase.STEERING ? steered : 1;
  }

  /** This much time has passed with foreground load. */
  void tick(long elapsedNanos) {
    phaseNanos += elapsedNanos;
    if (phaseNanos < (phase == Phase.STEERING ? STEP_NANOS : PHASE_NANOS)) {
      return;
    }
    long calls = reads.count() + writes.count();
    if (calls < STEP_CALLS && phase != Phase.SETTLING) {
      return;
    }
    Phase ended = phase;
    phase =
        switch (ended) {
          case SETTLING -> Phase.MEASURING;
          case MEASURING -> calibrate();
          case STEERING -> steer(calls);
        };
    phaseNanos = 0;
    reads.clear();
    writes.clear();
  }

  private Phase calibrate() {
    lateReadNanos = lateNanos(reads);
    lateWriteNanos = lateNanos(writes);
    calibratedPeriod = period();
    double before = steered;
    steered = Math.min(before, 1 / (LARGEST_RISE * LARGEST_RISE));
    return Phase.STEERING;
  }

  private static long lateNanos(Delays calm) {
    return (long) (LATE_FACTOR * calm.exceededBy(LATE_SHARE)) + SLACK_NANOS;
  }

  private Phase steer(long calls) {
    long late = reads.countAbove(lateReadNanos) + writes.countAbove(lateWriteNanos);
    double excess = late / (LATE_SHARE * calls) - 1;
    double before = steered;
    double next = before * Math.min(LARGEST_RISE, 1 + GAIN * excess);
    steered = Math.max(LEAST_PRESSURE, Math.min(1, next));
    return (before == 1 && excess > 0) || period() != calibratedPeriod
        ? Phase.SETTLING
        : Phase.STEERING;
  }

  private long period() {
    return wall.millis() / CALIBRATION_PERIOD_MILLIS;
  }
}
