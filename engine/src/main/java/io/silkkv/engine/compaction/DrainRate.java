package io.silkkv.engine.compaction;

/**
 * The <em>drain rate</em> of a backlog, which is how fast it is worked off, and the write rate that
 * follows from that. Not thread-safe.
 *
 * <p>A backlog's <em>fill</em> is 0 up to where writes are slowed, and 1 at its limit. The rate
 * falls from infinity to the drain rate at a fill of a quarter, and from there in a straight line
 * to 0 at the limit. So <b>a backlog settles at a quarter, and never reaches its limit</b>. A
 * measurement that is wrong by a factor only moves that point.
 */
final class DrainRate {
  /** Most of the way lies beyond it, so that a long job barely dents the rate. */
  static final double SETTLED = 0.25;

  /** Shorter times are not measured. */
  private static final double MIN_SECONDS = 0.1;

  private double window = 1;

  /**
   * The time of work that the last window has taken. It begins at 0, so a backlog without a
   * measurement slows nobody at first.
   */
  private double seconds;

  /**
   * @param drained what has left the backlog since the last call
   * @param busySeconds for how long it had work meanwhile
   * @param window so much of what has left counts, for the most part
   */
  void note(double drained, double busySeconds, double window) {
    this.window = Math.max(1, window);
    seconds = (seconds + busySeconds) * Math.exp(-Math.max(0, drained) / this.window);
  }

  /** Per second, in the unit of what drains; infinite at a fill of 0. */
  double rate(double fill) {
    double drainRate = window / Math.max(MIN_SECONDS, seconds);
    return drainRate * (fill < SETTLED ? SETTLED / fill : (1 - fill) / (1 - SETTLED));
  }

  /** Where a backlog is between the size from which writes are slowed, and its limit. */
  static double fill(double held, double from, double limit) {
    return held <= from || limit <= from ? 0 : Math.min(1, (held - from) / (limit - from));
  }
}
