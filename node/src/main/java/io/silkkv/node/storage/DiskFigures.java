package io.silkkv.node.storage;

/**
 * What is known of the volume that a node's data is on.
 *
 * @param totalBytes its size
 * @param freeBytes what this process may still use
 * @param reserveBytes what writes of clients must leave free
 * @param full whether there is no room for new data
 * @param slow whether it has been too slow for a leader
 * @param probeNanos how long the last probe took, or the one under way takes already
 */
public record DiskFigures(
    long totalBytes,
    long freeBytes,
    long reserveBytes,
    boolean full,
    boolean slow,
    long probeNanos) {
  /** Before the first look. */
  public static final DiskFigures UNKNOWN = new DiskFigures(0, 0, 0, false, false, 0);

  public DiskFigures asSlow() {
    return new DiskFigures(totalBytes, freeBytes, reserveBytes, full, true, probeNanos);
  }
}
