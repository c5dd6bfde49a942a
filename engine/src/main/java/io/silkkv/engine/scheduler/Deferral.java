package io.silkkv.engine.scheduler;

import io.silkkv.engine.api.Turn;

/**
 * How slowly a node compacts while it is not its {@link Turn}. It never stops: what is due is
 * spread over minutes, and over ever less time as work piles up. So debt stays bounded even if the
 * turn never comes. Nothing is deferred in a valley, which is the best time to compact. Not
 * thread-safe.
 */
final class Deferral {
  /** Below this rate of writes, in bytes per second, a node counts as idle. */
  private static final double WRITING = 64 << 10;

  /** A valley has less than this part of the writes of the recent peak. */
  private static final double VALLEY = 0.25;

  private static final double PEAK_FADES_NANOS = 120e9;

  private static final double LONGEST_SECONDS = 600;

  /** From this fill on, the time shrinks geometrically. */
  private static final double HURRY_FILL = 0.5;

  private double rate;
  private double peak;

  /** The engines get so many bytes per second, finite and not negative. */
  void follow(double writeRate, double elapsed) {
    rate = writeRate;
    peak = Math.max(rate, peak * Math.exp(-elapsed / PEAK_FADES_NANOS));
  }

  boolean writing() {
    return rate >= WRITING;
  }

  boolean defers(Turn turn, double fill) {
    return turn == Turn.DEFER && fill < 1 && writing() && rate >= peak * VALLEY;
  }

  /**
   * Time over which to spread what is due.
   *
   * @param plainSeconds that time at a fill of 1
   */
  static double seconds(double fill, double plainSeconds) {
    double shortest = Math.max(1, plainSeconds);
    double longest = Math.max(shortest, LONGEST_SECONDS);
    double hurry = Math.max(0, (fill - HURRY_FILL) / (1 - HURRY_FILL));
    return longest * Math.pow(shortest / longest, hurry);
  }
}
