package io.silkkv.node.platform.disk;

/**
 * Whether a volume has space for new data. Below the reserve it has none, until a half more than
 * the reserve is free again: what compaction frees would otherwise be filled at once, again and
 * again. Pure; not thread-safe.
 */
final class FreeSpace {
  /** Most that is kept free without a setting. */
  private static final long MAX_BYTES = 1L << 30;

  /** Part of the volume that is kept free without a setting. */
  private static final int SHARE = 20;

  private final long configuredReserve;
  private boolean full;

  /**
   * @param reserveBytes what is kept free; negative for a twentieth of the volume, 1 GiB at most
   */
  FreeSpace(long reserveBytes) {
    this.configuredReserve = reserveBytes;
  }

  long reserve(long totalBytes) {
    return configuredReserve >= 0 ? configuredReserve : Math.min(MAX_BYTES, totalBytes / SHARE);
  }

  /** Takes note of what is free now; whether there is no space. */
  boolean isFull(long freeBytes, long totalBytes) {
    long reserve = reserve(totalBytes);
    full = full ? freeBytes < reserve + reserve / 2 : freeBytes < reserve;
    return full;
  }
}
