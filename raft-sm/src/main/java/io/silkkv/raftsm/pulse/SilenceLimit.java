package io.silkkv.raftsm.pulse;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * How long a silence may last before it is taken for a failure: a multiple of the longest delay
 * that has lately ended by itself, between a floor and a ceiling. Times are nanoseconds. Not
 * thread-safe.
 */
final class SilenceLimit {
  private static final int FACTOR = 3;

  /** TCP's shortest timer of retransmission. */
  private static final long FLOOR_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final long OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A delay is remembered for one to two such periods. */
  private static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * Both rise by as much as the election timeout is raised, since who does that wants long pauses
   * tolerated. A shorter timeout lowers neither: it says nothing about networks or disks.
   */
  record Bounds(long floor, long outage) {
    static Bounds of(Duration electionTimeout) {
      long raised = Math.max(0, electionTimeout.toNanos() - OUTAGE_NANOS);
      return new Bounds(FLOOR_NANOS + raised, OUTAGE_NANOS + raised);
    }

    /**
     * Raft's own timer has fired by then. So where delays are long, the pulse causes no election
     * that this timer would not.
     */
    long ceiling() {
      return 2 * outage;
    }
  }

  private final Bounds bounds;
  private long periodBegan;

  // The highest limits that this period and the one before have called for.
  private long longest;
  private long longestBefore;

  SilenceLimit(Bounds bounds, long now) {
    this.bounds = bounds;
    restart(now);
  }

  /**
   * Begins at the length of an outage: nothing is measured yet, and a young process pauses often.
   */
  void restart(long now) {
    periodBegan = now;
    longest = 0;
    longestBefore = bounds.outage();
  }

  /** An outage must not slow the answer to the next. */
  void add(long delay) {
    if (!isOutage(delay)) {
      longest = Math.max(longest, FACTOR * delay);
    }
  }

  boolean isOutage(long delay) {
    return delay > bounds.outage();
  }

  long at(long now) {
    if (now - periodBegan >= MEMORY_NANOS) {
      periodBegan = now;
      longestBefore = longest;
      longest = 0;
    }
    return Math.clamp(Math.max(longest, longestBefore), bounds.floor(), bounds.ceiling());
  }
}
