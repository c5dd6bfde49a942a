package io.silkkv.raftsm;

import java.util.concurrent.TimeUnit;

/**
 * Bounds a {@link FairQueue} by time. A call is worth queueing and serving only if its answer can
 * reach its {@link Caller} before the deadline. Otherwise a long queue would spend all its work on
 * calls that have just been given up.
 *
 * <p>The queue's speed is measured only while it stays occupied and moves. So a burst or a stall
 * alone causes no refusal. Not thread-safe: the queue's lock guards it. Times are in nanoseconds.
 */
public final class Backlog {
  /** As long as a client's default deadline, so that such a client gives up at once. */
  private static final long LONGEST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Several entries of a slow log, and a quarter of a client's attempt. */
  private static final long MEASURING_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** The reply's way to the caller gets at least this part of the timeout. */
  private static final int REPLY_PART = 16;

  private boolean measuring;
  private long sinceNanos;
  private long servedCost;

  /** 0 while unknown. */
  private double nanosPerCost;

  /** When the queue will have had time for the calls that it has refused. */
  private long promisedNanos;

  /** From leaving the queue to the answer: a peak that fades. */
  private long serviceNanos;

  /** Work of this cost has left the queue, to be done. */
  public void served(long cost, long now) {
    if (!measuring) {
      measuring = true;
      sinceNanos = now;
      servedCost = 0;
      promisedNanos = now;
      return;
    }
    servedCost += cost;
    if (now - sinceNanos >= MEASURING_NANOS) {
      double latest = (double) (now - sinceNanos) / servedCost;
      nanosPerCost = nanosPerCost == 0 ? latest : (nanosPerCost + latest) / 2;
      sinceNanos = now;
      servedCost = 0;
    }
  }

  /** Nothing waits any more. */
  public void drained() {
    measuring = false;
    nanosPerCost = 0;
  }

  /** Work that had left the queue was done after this long. */
  public void finished(long tookNanos) {
    serviceNanos = Math.max(tookNanos, serviceNanos - serviceNanos / 4);
  }

  /** Whether a call that has this much work ahead of it would get its answer too late. */
  public boolean isHopeless(Caller caller, long costAhead, long now) {
    long left = caller.deadlineNanos() - now;
    if (caller.isUrgent()) {
      return left <= 0;
    }
    // A call that might just make it gives way only while others wait for its place.
    long service = measuring ? serviceNanos + serviceNanos / 4 : 0;
    // At most half, or one stall would keep all later calls from showing that it is over.
    long timeout = caller.timeoutNanos();
    long margin = Math.min(timeout / 2, service + timeout / REPLY_PART);
    return left - (long) (costAhead * nanosPerCost) < margin;
  }

  /**
   * When a refused call should come back: after those that were refused before it. Retries of a
   * flood then cost little, and those of a burst arrive as the queue has time for them.
   */
  public long retryMillis(long cost, long now) {
    if (nanosPerCost == 0) {
      return 0;
    }
    long wait = Math.max(0, promisedNanos - now) + (long) (cost * nanosPerCost);
    promisedNanos = now + Math.min(wait, LONGEST_RETRY_NANOS);
    return TimeUnit.NANOSECONDS.toMillis(promisedNanos - now);
  }
}
