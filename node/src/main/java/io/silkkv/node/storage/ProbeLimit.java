package io.silkkv.node.storage;

import io.silkkv.node.runtime.Probation;
import java.util.concurrent.TimeUnit;

/**
 * Whether the probes of one volume exceed their configured limit: for three seconds without a
 * break, the probe under way included, and then for a {@link Probation}.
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

  private boolean underWay;
  private boolean lastWasLate;

  /**
   * @param limitNanos longest time of a probe that is not slow; 0: no probe ever is
   */
  ProbeLimit(long limitNanos) {
    this.limitNanos = limitNanos;
  }

  void begins(long now) {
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

  private void update(long now) {
    if (isLate(now) && (now - runBegun >= PATIENCE_NANOS || probation.holds(now))) {
      probation.fault(now);
    }
  }

  private boolean isLate(long now) {
    return underWay && limitNanos > 0 && now - begun > limitNanos;
  }
}
