package io.silkkv.engine.scheduler;

import java.util.function.LongSupplier;

/**
 * Measures how much of a slow request its thread spent in the run queue, waiting for a CPU. That is
 * no sign of a congested volume, and less I/O would not mend it.
 *
 * <p>Asking the system takes microseconds, so only a thread that has lately had a slow request asks
 * before its next ones. Its first slow request is credited with earlier waits too. Thread-safe:
 * each thread has its own state.
 */
final class RunQueueDelay {
  /** For so long after a slow request, a thread keeps its total fresh. */
  private static final long WATCHFUL_NANOS = 10_000_000_000L;

  /** A total of this age is fresh: what it misses makes no request slow. */
  private static final long FRESH_NANOS = 2_000_000;

  private static final class Seen {
    private long total;
    private long at;
    private long slowAt;
    private boolean wasSlow;
  }

  private final LongSupplier waited;
  private final LongSupplier nanoTime;

  @SuppressWarnings("ThreadLocalUsage") // Each volume has clocks of its own.
  private final ThreadLocal<Seen> seen = ThreadLocal.withInitial(Seen::new);

  /**
   * @param waited as {@link CpuClock#waited}
   */
  RunQueueDelay(LongSupplier waited, LongSupplier nanoTime) {
    this.waited = waited;
    this.nanoTime = nanoTime;
  }

  /** The calling thread is about to make a request. */
  void begin() {
    Seen own = seen.get();
    if (own.wasSlow) {
      long now = nanoTime.getAsLong();
      own.wasSlow = now - own.slowAt < WATCHFUL_NANOS;
      if (now - own.at > FRESH_NANOS) {
        own.total = waited.getAsLong();
        own.at = now;
      }
    }
  }

  /** Of the time that the calling thread's request has just taken, the part in the volume. */
  long inVolume(long nanos) {
    if (nanos <= CongestionDetector.SLOW_NANOS) {
      return nanos;
    }
    Seen own = seen.get();
    long before = own.total;
    own.total = waited.getAsLong();
    own.at = nanoTime.getAsLong();
    own.slowAt = own.at;
    own.wasSlow = true;
    // Not less than a request that is just not slow: what is normal is learned from these times.
    return Math.max((long) CongestionDetector.SLOW_NANOS, nanos - Math.max(0, own.total - before));
  }
}
