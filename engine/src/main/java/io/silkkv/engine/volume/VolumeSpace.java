package io.silkkv.engine.volume;

/**
 * The size and free space of a volume, as the owner's disk monitor reports them.
 *
 * @param reserveBytes what must stay free
 * @param slow whether small writes have taken too long lately
 * @param full whether the owner refuses writes until space is freed
 */
public record VolumeSpace(
    long totalBytes, long freeBytes, long reserveBytes, boolean slow, boolean full) {
  /** A volume that is full when its reserve is touched. */
  public VolumeSpace(long totalBytes, long freeBytes, long reserveBytes, boolean slow) {
    this(totalBytes, freeBytes, reserveBytes, slow, freeBytes < reserveBytes);
  }

  /** Free bytes beyond the reserve; may be negative. */
  long usableBytes() {
    return freeBytes - reserveBytes;
  }

  /** Whether tables should go elsewhere, well before the owner has to refuse writes. */
  boolean isTight() {
    return usableBytes() < reserveBytes;
  }

  double fill() {
    return totalBytes <= 0 ? 0 : 1 - (double) freeBytes / totalBytes;
  }
}
