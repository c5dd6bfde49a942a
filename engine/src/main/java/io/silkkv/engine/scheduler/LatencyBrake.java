package io.silkkv.engine.scheduler;

/**
 * Limits internal work by what it does to log fsyncs and client reads. They suffer long before the
 * bandwidth is used up, and the bytes of a file system's journal are counted by nobody.
 *
 * <p>The limit falls by a factor when they were held up beside internal work, and rises by steps
 * otherwise. What they suffer without internal work is not its fault, and is taken off. Not
 * thread-safe.
 */
final class LatencyBrake {
  /** Part of the time for which clients may be held up: it stays out of their p99. */
  private static final double TOLERATED = 0.01;

  private static final double CUT = 0.7;

  /** Parts of T: the rise per window, and the lowest limit. Less than that is no work to blame. */
  private static final double RISE = 0.02;

  private static final double LEAST = 0.1;

  /** Weight of a window in the averages. */
  private static final double FOLLOW = 0.05;

  private double limit = Double.POSITIVE_INFINITY;
  private double heldUpAtRest;
  private double heldUpAtWork;
  private double bytes;
  private double nanos;

  /** Internal work has moved so much in so many nanoseconds, more than 0. */
  void moved(double internalBytes, double elapsed) {
    bytes += internalBytes;
    nanos += elapsed;
  }

  /**
   * A window has ended; to be called after {@link #moved}.
   *
   * @param device T in bytes per second
   * @param matters whether clients wait for this node
   */
  void judge(ClientWaits.Window window, double device, boolean matters) {
    double rate = bytes / nanos * 1e9;
    bytes = 0;
    nanos = 0;
    if (!matters || window.requests() == 0) {
      limit = Double.POSITIVE_INFINITY;
      return;
    }
    boolean working = rate >= device * LEAST;
    if (working) {
      heldUpAtWork += (window.heldUp() - heldUpAtWork) * FOLLOW;
    } else {
      heldUpAtRest += (window.heldUp() - heldUpAtRest) * FOLLOW;
    }
    if (working && window.heldUp() > TOLERATED + 2 * heldUpAtRest) {
      limit = Math.max(device * LEAST, CUT * Math.min(limit, rate));
    } else if (limit + device * RISE < device) {
      limit += device * RISE;
    } else {
      limit = Double.POSITIVE_INFINITY;
    }
  }

  /** Bytes per second; infinite while the brake is off. */
  double limit() {
    return limit;
  }

  /** Part of the time for which internal work has held clients up lately. */
  double harm() {
    return Math.max(0, heldUpAtWork - heldUpAtRest);
  }
}
