package io.silkkv.router.pace;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps a transfer below a rate: tells how long to wait after each part. Time in which nothing came
 * is not made up for by a burst of more than a tenth of a second. Thread-safe.
 */
public final class RateLimit {
  private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final long bytesPerSecond;
  private final LongSupplier nanoTime;

  /** When what was moved so far would have been moved at the rate. */
  @GuardedBy("this")
  private long dueNanos;

  public RateLimit(long bytesPerSecond, LongSupplier nanoTime) {
    this.bytesPerSecond = bytesPerSecond;
    this.nanoTime = nanoTime;
    this.dueNanos = nanoTime.getAsLong();
  }

  /** Nanoseconds to wait now that so many bytes more were moved; 0 or less means none. */
  public synchronized long waitAfter(int bytes) {
    long now = nanoTime.getAsLong();
    if (now - dueNanos > BURST_NANOS) {
      dueNanos = now - BURST_NANOS;
    }
    dueNanos += (long) ((double) bytes * TimeUnit.SECONDS.toNanos(1) / bytesPerSecond);
    return dueNanos - now;
  }
}
