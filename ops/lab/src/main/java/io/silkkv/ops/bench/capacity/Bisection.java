package io.silkkv.ops.bench.capacity;

import java.io.IOException;

/**
 * Finds the highest rate that a system keeps within a limit. Short runs bisect, and a long one must
 * confirm the result, or the rate goes down.
 */
final class Bisection {
  /** From a sixteenth to one and a half times the closed loop's rate, that is exact to a tenth. */
  private static final int BISECTIONS = 5;

  private static final double LOWEST = 1.0 / 16;
  private static final double HIGHEST = 1.5;
  private static final double RETREAT = 0.75;
  private static final int CONFIRMATIONS = 4;

  /** Runs an open loop. */
  @FunctionalInterface
  interface Attempt {
    /** Whether the system kept the limit at so many calls per second. */
    boolean holds(double rate) throws IOException, InterruptedException;
  }

  private Bisection() {}

  /**
   * Returns calls per second; 0 when no rate was confirmed.
   *
   * @param closedRate what a closed loop reaches
   */
  static double find(double closedRate, Attempt brief, Attempt whole)
      throws IOException, InterruptedException {
    double low = closedRate * LOWEST;
    double high = closedRate * HIGHEST;
    for (int i = 0; i < BISECTIONS; i++) {
      double middle = Math.sqrt(low * high);
      if (holdsInOneOfTwoRuns(brief, middle)) {
        low = middle;
      } else {
        high = middle;
      }
    }
    for (int i = 0; i < CONFIRMATIONS; i++) {
      if (holdsInOneOfTwoRuns(whole, low)) {
        return low;
      }
      low *= RETREAT;
    }
    return 0;
  }

  /**
   * The search never returns to a rate that failed, so one stall of the machine must not decide.
   */
  private static boolean holdsInOneOfTwoRuns(Attempt attempt, double rate)
      throws IOException, InterruptedException {
    for (int run = 0; run < 2; run++) {
      if (attempt.holds(rate)) {
        return true;
      }
    }
    return false;
  }
}
