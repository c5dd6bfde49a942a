package io.silkkv.node.platform.fault;

import java.util.concurrent.TimeUnit;

/**
 * How long something stays distrusted after a fault: until 30 seconds have passed without one. That
 * time doubles, up to 16 minutes, with each relapse within ten times its length, so a fault that
 * comes and goes does not move leaders each time.
 *
 * <p>Pure: time comes with each call, in nanoseconds. Not thread-safe.
 */
public final class FaultProbation {
  private static final long SHORTEST_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(16);
  private static final int MEMORY = 10;

  /** 0 before the first fault. */
  private long lengthNanos;

  private long lastFault;

  /** Begins the probation, or prolongs it. */
  public void fault(long now) {
    if (!holds(now)) {
      boolean relapse = lengthNanos > 0 && now - lastFault < (1 + MEMORY) * lengthNanos;
      lengthNanos = relapse ? Math.min(2 * lengthNanos, LONGEST_NANOS) : SHORTEST_NANOS;
    }
    lastFault = now;
  }

  public boolean holds(long now) {
    return lengthNanos > 0 && now - lastFault < lengthNanos;
  }
}
