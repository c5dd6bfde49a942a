package io.silkkv.engine.api;

/**
 * How SILK shares the bandwidth of one volume between clients and internal work. All rates are
 * bytes per second; 1 MB is 1,000,000 bytes.
 *
 * <p>Every {@code periodMillis}, internal work gets {@code I = max(floor, T - C - epsilon)}, where
 * {@code C} is what client reads, the log and replication moved just now. The same holds for reads
 * alone and for writes alone, with their part of floor and epsilon. Whatever the values, no rate
 * that follows from them is below 1, or above the volume's estimated capacity.
 *
 * @param budget what the volume can do; its total is T
 * @param floorBytesPerSecond what internal work gets at least, however busy clients are; 1 to T.
 *     Measured needs of flush and L0 can raise it
 * @param thresholdBytesPerSecond a new rate is only set when it differs by more than this from the
 *     one in force; 0 to T. A change from or to the floor is always set
 * @param epsilonBytesPerSecond what is left free, so that the volume does not queue; 0 to T
 * @param periodMillis time between two samples of the load; 1 to 1000
 * @param replicationWeight share of the bytes sent to followers that counts as client load: 0 (not
 *     at all) to 10
 * @param learns whether T follows what the volume turns out to carry; false: it is a hard bound, as
 *     in the paper
 * @param parts which parts of the algorithm are on
 */
public record SilkOptions(
    DeviceBudget budget,
    long floorBytesPerSecond,
    long thresholdBytesPerSecond,
    long epsilonBytesPerSecond,
    int periodMillis,
    double replicationWeight,
    boolean learns,
    Parts parts) {

  /** The parts of SILK, so that each can be measured alone as in the paper's breakdown. */
  public enum Parts {
    /** The whole algorithm. */
    ALL,
    /**
     * Internal work gets what clients leave, but without classes: whoever asked first goes first,
     * and nothing is paused.
     */
    BANDWIDTH_ONLY,
    /**
     * Flush before L0 before deeper compaction, with preemption, but always at the rate T, however
     * busy clients are.
     */
    PRIORITIES_ONLY
  }

  /** T. */
  public long deviceBytesPerSecond() {
    return budget.totalBytesPerSecond();
  }
}
