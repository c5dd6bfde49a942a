package io.silkkv.node.storage;

/**
 * The volumes of a node as one: it is full or slow when either is. Thread-safe.
 *
 * @param logs the same as {@code data}, unless the logs have a directory of their own
 */
public record NodeDisks(DiskWatch data, DiskWatch logs) {

  /** Sizes are those of the data volume, unless only the other one is full. Never waits. */
  public DiskFigures figures() {
    DiskFigures ofData = data.figures();
    DiskFigures ofLogs = logs.figures();
    DiskFigures sizes = ofLogs.full() && !ofData.full() ? ofLogs : ofData;
    return new DiskFigures(
        sizes.totalBytes(),
        sizes.freeBytes(),
        sizes.reserveBytes(),
        sizes.full(),
        ofData.slow() || ofLogs.slow(),
        Math.max(ofData.probeNanos(), ofLogs.probeNanos()));
  }
}
