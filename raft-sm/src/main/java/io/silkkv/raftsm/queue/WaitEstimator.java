package io.silkkv.raftsm.queue;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Forecasts the wait in a queue, so that its {@link Caller}s can tell whether an answer would reach
 * them in time.
 *
 * <p>The queue's speed is measured only while it stays occupied and moves: while it is a
 * <i>standing queue</i>. A short burst gives no forecast. Not thread-safe: the queue's lock guards
 * it. Times are in nanoseconds.
 */
public final class WaitEstimator {
  /** The longest wait before a retry. A client with the default deadline then gives up at once. */
  public static final long MAX_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The time over which the speed is measured. It spans several entries of a slow log. */
  private static final long MEASURING_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * What a call must expect.
   *
   * @param waitNanos until it leaves the queue
   * @param serviceNanos from then to its answer, with a margin for variation
   */
  public record Forecast(long waitNanos, long serviceNanos) {}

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

  /** For a call with this much work ahead of it; null unless the queue is a standing one. */
  public @Nullable Forecast forecast(long costAhead) {
    return nanosPerCost == 0
        ? null
        : new Forecast((long) (costAhead * nanosPerCost), serviceNanos + serviceNanos / 4);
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
    promisedNanos = now + Math.min(wait, MAX_RETRY_NANOS);
    return TimeUnit.NANOSECONDS.toMillis(promisedNanos - now);
  }
}
