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

  /** How many windows are averaged while the work goes on. */
  private final int windows;

  private double window = 1;

  /**
   * The time of work that those windows have taken. It begins at 0, so a backlog without a
   * measurement slows nobody at first.
   */
  private double seconds;

  /** The part of those windows that has not been measured. */
  private double unknown = 1;

  /** For a backlog that drains at an even pace. */
  DrainRate() {
    this(1);
  }

  private DrainRate(int windows) {
    this.windows = windows;
  }

  /**
   * For a backlog whose pace changes from job to job, so that its fill swings under a steady load.
   * Its drain rate is the mean of several windows, and the rate falls as gently just below the
   * quarter as above it. Both hold only while the work goes on: a burst is treated as by any
   * backlog.
   */
  static DrainRate damped(int windows) {
    return new DrainRate(windows);
  }

  /**
   * @param drained what has left the backlog since the last call
   * @param busySeconds for how long it had work meanwhile
   * @param window so much of what has left counts, for the most part
   */
  void note(double drained, double busySeconds, double window) {
    this.window = Math.max(1, window);
    boolean busy = busySeconds > 0;
    double kept = Math.exp(-Math.max(0, drained) / (this.window * (busy ? windows : 1)));
    seconds = (seconds + busySeconds) * kept;
    unknown = unknown * kept + (busy ? 0 : 1 - kept);
  }

  /** Per second, in the unit of what drains; infinite at a fill of 0. */
  double rate(double fill) {
    // One window is taken on trust, until the first has been measured.
    double onTrust = Math.pow(unknown, windows);
    double drained = window * (windows * (1 - unknown) + onTrust);
    double drainRate = drained / Math.max(MIN_SECONDS, seconds);
    double line = (1 - fill) / (1 - SETTLED);
    if (fill >= SETTLED) {
      return drainRate * line;
    }
    double damping = windows > 1 ? (1 - onTrust) * fill / SETTLED : 0;
    return drainRate * (damping * line + (1 - damping) * SETTLED / fill);
  }

  /** Where a backlog is between the size from which writes are slowed, and its limit. */
  static double fill(double held, double from, double limit) {
    return held <= from || limit <= from ? 0 : Math.min(1, (held - from) / (limit - from));
  }
}
