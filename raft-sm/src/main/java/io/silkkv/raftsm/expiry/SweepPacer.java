package io.silkkv.raftsm.expiry;

import java.time.Duration;

/**
 * Decides how long the expiry sweeps of a node rest between their steps. A burst is spread out, to
 * spare the clients. A backlog that lasts shows that keys come faster than they go, so the rests
 * shrink to nothing. Not thread-safe.
 */
public final class SweepPacer {
  /** A sweep that keeps up rests so many times as long as it has worked. */
  private static final int REST = 3;

  private static final long LONGEST_REST_NANOS = 100_000_000;

  /** A sweep that has been behind for so long rests no more. */
  private static final long HURRY_NANOS = 2_000_000_000;

  private long backlogNanos;
  private long lastStepAt;
  private boolean wasBehind;

  /**
   * The rest after a step.
   *
   * @param now by the nano clock
   * @param behind whether any sweep is late
   */
  public Duration restAfter(long workedNanos, long now, boolean behind) {
    long passed = now - lastStepAt;
    backlogNanos =
        wasBehind
            ? Math.min(HURRY_NANOS, backlogNanos + passed)
            : Math.max(0, backlogNanos - Math.max(0, passed));
    lastStepAt = now;
    wasBehind = behind;
    double ease = 1 - (double) backlogNanos / HURRY_NANOS;
    return Duration.ofNanos((long) (ease * Math.min(REST * workedNanos, LONGEST_REST_NANOS)));
  }
}
