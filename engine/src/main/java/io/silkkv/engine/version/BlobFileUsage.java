package io.silkkv.engine.version;

/**
 * A blob file, and how much of it is referred to.
 *
 * @param number number in its name
 * @param fileBytes size on disk
 * @param valueBytes what all its values take there
 * @param liveBytes what those take that the holder of this share refers to
 */
public record BlobFileUsage(long number, long fileBytes, long valueBytes, long liveBytes) {
  public BlobFileUsage withNumber(long other) {
    return new BlobFileUsage(other, fileBytes, valueBytes, liveBytes);
  }

  BlobFileUsage withLiveBytes(long bytes) {
    return new BlobFileUsage(number, fileBytes, valueBytes, bytes);
  }

  /**
   * The rest of a table that was merged in part still counts in full, so the sum can be too large.
   */
  public long garbageBytes() {
    return Math.max(0, valueBytes - liveBytes);
  }
}
