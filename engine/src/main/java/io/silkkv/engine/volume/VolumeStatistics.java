package io.silkkv.engine.volume;

/**
 * One volume at one moment.
 *
 * @param tables files in its pool
 * @param copyBytes the part of {@code tableBytes} that another volume had first
 * @param deviceRate its T in bytes per second; 0 when unknown
 * @param busy 0 to 1, over the last seconds
 * @param readBytes of tables, since the start
 * @param writtenBytes the same
 */
public record VolumeStatistics(
    State state,
    long tables,
    long tableBytes,
    long copyBytes,
    long deviceRate,
    double busy,
    long readBytes,
    long writtenBytes) {
  /** Only a volume that is {@link #OK} gets new tables, as long as there is one. */
  public enum State {
    OK,
    /** Less than twice its reserve is free. */
    FULL,
    SLOW,
    /** A read or write failed lately. */
    FAILING,
    /** Neither read nor written until the next start. */
    DEAD,
    /** Its tables are moving to the others. */
    DRAINING,
    /** No table needs it; it may be removed. */
    DRAINED
  }
}
