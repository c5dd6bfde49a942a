package io.silkkv.engine.scheduler;

import io.silkkv.engine.io.IoClass;

/**
 * Decides which I/O requests are granted when. It only does the accounting: each call brings the
 * time, and {@link IoLimiter} blocks the threads. Not thread-safe.
 */
sealed interface TokenPolicy permits PriorityTokenPolicy, RefillTokenPolicy {
  /** Whether reads of internal work need tokens too. */
  boolean limitsReads();

  /** Takes a request; {@link #advance} grants it, now or later. */
  void add(IoRequest request, long now);

  /** Forgets a request that was not granted in full. */
  void remove(IoRequest request);

  /** Grants what is due now. */
  void advance(long now);

  /**
   * When to recheck a request that waits: not later than it can be granted if nothing changes.
   *
   * @return nanoseconds from now; {@link Long#MAX_VALUE} when only a change can help
   */
  long nanosUntilDue(IoRequest request, long now);

  /** Wakes all waiting threads, because rates have changed or jobs have stopped. */
  void recheckAll();

  /** Bytes per second that all classes share now. */
  long ratePerSecond();

  /** Requests of a class that wait. */
  int waiting(IoClass why);
}
