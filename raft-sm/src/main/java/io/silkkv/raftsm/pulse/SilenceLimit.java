package io.silkkv.raftsm.pulse;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * How long a silence may last before it is taken for a failure: three times the longest delay of
 * the last seconds that has ended by itself, and twice that of the last minute, between a floor and
 * a ceiling. The minute is for pauses that come again, as a garbage collector's do on busy CPUs.
 * Times are nanoseconds. Not thread-safe.
 */
final class SilenceLimit {
  /** TCP's shortest timer of retransmission. */
  private static final long FLOOR_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final long OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long SECONDS_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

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
  private final Highest lately = new Highest(SECONDS_NANOS);
  private final Highest recurring = new Highest(MINUTE_NANOS);

  /** Whether the process has just started. Its pauses then do not come again. */
  private boolean young;

  private long startedAt;

  SilenceLimit(Bounds bounds, long now) {
    this.bounds = bounds;
    restart(now);
  }

  /**
   * Begins at the length of an outage: nothing is measured yet, and a young process pauses often.
   */
  void restart(long now) {
    young = true;
    startedAt = now;
    lately.restart(now, bounds.outage());
    recurring.restart(now, 0);
  }

  /** An outage must not slow the answer to the next. */
  void add(long delay) {
    if (!isOutage(delay)) {
      lately.add(3 * delay);
      recurring.add(young ? 0 : 2 * delay);
    }
  }

  boolean isOutage(long delay) {
    return delay > bounds.outage();
  }

  long at(long now) {
    young &= now - startedAt < 2 * SECONDS_NANOS;
    return Math.clamp(
        Math.max(lately.at(now), recurring.at(now)), bounds.floor(), bounds.ceiling());
  }

  /** The highest limit that was called for. Each is remembered for one to two periods. */
  private static final class Highest {
    private final long period;
    private long periodBegan;
    private long present;
    private long before;

    Highest(long period) {
      this.period = period;
    }

    void restart(long now, long first) {
      periodBegan = now;
      present = 0;
      before = first;
    }

    void add(long limit) {
      present = Math.max(present, limit);
    }

    long at(long now) {
      if (now - periodBegan >= period) {
        restart(now, present);
      }
      return Math.max(present, before);
    }
  }
}
