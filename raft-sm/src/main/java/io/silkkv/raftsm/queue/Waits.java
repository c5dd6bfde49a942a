package io.silkkv.raftsm.queue;

/**
 * Statistics of waiting times.
 *
 * @param count how many waits ended since the start
 * @param totalNanos how long they were together
 * @param longestNanos the longest of the last ten to twenty seconds
 */
public record Waits(long count, long totalNanos, long longestNanos) {
  public static final Waits NONE = new Waits(0, 0, 0);

  /** Both together. */
  public Waits plus(Waits other) {
    return new Waits(
        count + other.count,
        totalNanos + other.totalNanos,
        Math.max(longestNanos, other.longestNanos));
  }
}
