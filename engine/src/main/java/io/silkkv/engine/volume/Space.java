package io.silkkv.engine.volume;

/**
 * What the owner's watch knows of a volume.
 *
 * @param reserveBytes what must stay free
 * @param slow whether small writes have taken too long lately
 */
public record Space(long totalBytes, long freeBytes, long reserveBytes, boolean slow) {
  /** Free bytes beyond the reserve; may be negative. */
  long room() {
    return freeBytes - reserveBytes;
  }

  /** Whether tables should go elsewhere, well before the owner has to refuse writes. */
  boolean isTight() {
    return room() < reserveBytes;
  }

  double fill() {
    return totalBytes <= 0 ? 0 : 1 - (double) freeBytes / totalBytes;
  }
}
