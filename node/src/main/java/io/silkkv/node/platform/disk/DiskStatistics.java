package io.silkkv.node.platform.disk;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The statistics of the volume that a node's data is on.
 *
 * @param totalBytes its size
 * @param freeBytes what this process may still use
 * @param reserveBytes what writes of clients must leave free
 * @param full whether there is no space for new data
 * @param slow whether it has been too slow for a leader
 * @param probeNanos how long the last probe took, or the one under way takes already
 * @param hang the longest that holds up work of the node, which a probe does not; null without any
 */
public record DiskStatistics(
    long totalBytes,
    long freeBytes,
    long reserveBytes,
    boolean full,
    boolean slow,
    long probeNanos,
    @Nullable Hang hang) {
  /**
   * A disk call that has not returned for seconds.
   *
   * @param call the operation and its file
   */
  public record Hang(String call, Duration time) {
    @Override
    public String toString() {
      return "the " + call + " has not returned for " + time.toSeconds() + " s";
    }
  }

  /** Before the first poll. */
  public static final DiskStatistics UNKNOWN = new DiskStatistics(0, 0, 0, false, false, 0, null);

  public DiskStatistics asSlow() {
    return new DiskStatistics(totalBytes, freeBytes, reserveBytes, full, true, probeNanos, hang);
  }
}
