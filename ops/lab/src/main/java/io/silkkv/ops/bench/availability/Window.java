package io.silkkv.ops.bench.availability;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * What clients saw between two moments: calls that ended then, and the longest time without a
 * success. That time starts at the last success before the window, and while there is none yet it
 * lasts until now. Times are nanoseconds of one clock. Thread-safe.
 */
final class Window {
  private static final long SLOWEST_MICROS = TimeUnit.MINUTES.toMicros(1);

  @GuardedBy("this")
  private final Histogram micros = new Histogram(SLOWEST_MICROS, 3);

  @GuardedBy("this")
  private long lastSuccess;

  @GuardedBy("this")
  private long longestSilence;

  @GuardedBy("this")
  private long failed;

  /**
   * @param lastSuccess when the last call before this window succeeded
   */
  Window(long lastSuccess) {
    this.lastSuccess = lastSuccess;
  }

  synchronized void success(long called, long ended) {
    longestSilence = Math.max(longestSilence, ended - lastSuccess);
    lastSuccess = Math.max(lastSuccess, ended);
    micros.recordValue(
        Math.min(SLOWEST_MICROS, Math.max(0, TimeUnit.NANOSECONDS.toMicros(ended - called))));
  }

  synchronized void failure() {
    failed++;
  }

  /** The longest time without a success, in milliseconds. */
  synchronized double silenceMillis(long now) {
    return Math.max(longestSilence, now - lastSuccess) / 1e6;
  }

  /** Calls that failed. */
  synchronized long failed() {
    return failed;
  }

  /** Calls that succeeded. */
  synchronized long done() {
    return micros.getTotalCount();
  }

  /** A percentile of the successes' latency in milliseconds; NaN without any. */
  synchronized double latencyMillis(double percentile) {
    return micros.getTotalCount() == 0 ? Double.NaN : micros.getValueAtPercentile(percentile) / 1e3;
  }
}
