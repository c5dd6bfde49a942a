package io.silkkv.ops.bench.cluster;

import java.io.IOException;

/**
 * Finds the highest rate that a system keeps within a limit. Short runs bisect, and a long one must
 * confirm the result, or the rate goes down.
 */
final class CapacitySearch {
  /** From a sixteenth to one and a half times the closed loop's rate, that is exact to a tenth. */
  private static final int BISECTIONS = 5;

  private static final double LOWEST = 1.0 / 16;
  private static final double HIGHEST = 1.5;
  private static final double RETREAT = 0.75;
  private static final int CONFIRMATIONS = 4;

  /** Runs an open loop. */
  @FunctionalInterface
  interface Trial {
    /** Whether the system kept the limit at so many calls per second. */
    boolean holds(double rate) throws IOException, InterruptedException;
  }

  private CapacitySearch() {}

  /**
   * Returns calls per second; 0 when no rate was confirmed.
   *
   * @param closedRate what a closed loop reaches
   */
  static double find(double closedRate, Trial brief, Trial whole)
      throws IOException, InterruptedException {
    double low = closedRate * LOWEST;
    double high = closedRate * HIGHEST;
    for (int i = 0; i < BISECTIONS; i++) {
      double middle = Math.sqrt(low * high);
      if (brief.holds(middle)) {
        low = middle;
      } else {
        high = middle;
      }
    }
    for (int i = 0; i < CONFIRMATIONS; i++) {
      if (whole.holds(low)) {
        return low;
      }
      low *= RETREAT;
    }
    return 0;
  }
}
