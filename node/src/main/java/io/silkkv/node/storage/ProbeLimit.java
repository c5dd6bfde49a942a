package io.silkkv.node.storage;

import io.silkkv.node.runtime.Probation;
import java.util.concurrent.TimeUnit;

/**
 * Whether the probes of one volume exceed their configured limit: for three seconds without a
 * break, the probe under way included, and then for a {@link Probation}. Ask it at least once a
 * second: it takes a long gap between calls for a pause of the process, which says nothing of the
 * disk.
 *
 * <p>Pure: time comes with each call, in nanoseconds. Not thread-safe.
 */
final class ProbeLimit {
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final long limitNanos;
  private final Probation probation = new Probation();

  /** Start of the probe under way. */
  private long begun;

  /** Start of the first probe after the last timely one. */
  private long runBegun;

  private long lastCall;
  private boolean underWay;
  private boolean lastWasLate;

  /**
   * @param limitNanos longest time of a probe that is not slow; 0: no probe ever is
   */
  ProbeLimit(long limitNanos) {
    this.limitNanos = limitNanos;
  }

  void begins(long now) {
    skipPause(now);
    begun = now;
    underWay = true;
    if (!lastWasLate) {
      runBegun = now;
    }
  }

  void ends(long now) {
    update(now);
    lastWasLate = isLate(now);
    underWay = false;
  }

  boolean isSlow(long now) {
    update(now);
    return probation.holds(now);
  }

  private void skipPause(long now) {
    long gap = now - lastCall;
    lastCall = now;
    if (gap >= PATIENCE_NANOS) {
      begun += gap;
      runBegun += gap;
    }
  }

  private void update(long now) {
    skipPause(now);
    if (isLate(now) && (now - runBegun >= PATIENCE_NANOS || probation.holds(now))) {
      probation.fault(now);
    }
  }

  private boolean isLate(long now) {
    return underWay && limitNanos > 0 && now - begun > limitNanos;
  }
}
