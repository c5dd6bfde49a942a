package io.silkkv.raftsm.queue;

/**
 * Measures waiting times: their count, their sum, and the longest recent one. "Recent" is the
 * current window of {@value #WINDOW_SECONDS} seconds and the one before it, so that a peak stays
 * visible for at least that long and does not stay for ever. Not thread-safe: its owner's lock
 * guards it.
 */
public final class WaitMeter {
  private static final int WINDOW_SECONDS = 10;
  private static final long WINDOW_NANOS = WINDOW_SECONDS * 1_000_000_000L;

  private long count;
  private long totalNanos;
  private long windowStart;
  private long longestInWindow;
  private long longestBefore;

  /**
   * @param nowNanos when the meter begins, on the owner's clock
   */
  public WaitMeter(long nowNanos) {
    this.windowStart = nowNanos;
  }

  /** Something waited until now. A clock that went back counts as no wait. */
  public void add(long waitedNanos, long nowNanos) {
    turn(nowNanos);
    long waited = Math.max(0, waitedNanos);
    count++;
    totalNanos += waited;
    longestInWindow = Math.max(longestInWindow, waited);
  }

  /** The statistics as of now. */
  public Waits statistics(long nowNanos) {
    turn(nowNanos);
    return new Waits(count, totalNanos, Math.max(longestInWindow, longestBefore));
  }

  private void turn(long nowNanos) {
    long passed = nowNanos - windowStart;
    if (passed >= WINDOW_NANOS) {
      longestBefore = passed < 2 * WINDOW_NANOS ? longestInWindow : 0;
      longestInWindow = 0;
      windowStart = nowNanos;
    }
  }
}
