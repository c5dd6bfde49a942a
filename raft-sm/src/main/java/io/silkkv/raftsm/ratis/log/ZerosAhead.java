package io.silkkv.raftsm.ratis.log;

/**
 * How many zeros preallocate a log's open segment. A sync that leaves a file's length alone needs
 * no journal, and takes one request in place of three. But zeros double the bytes that reach the
 * disk, so they pay only while a sync has fewer bytes than the journal would write.
 *
 * <p>For the log's thread only.
 */
public final class ZerosAhead {
  /** One sync carries them all, and everybody waits for it. */
  static final int MIN_BYTES = 128 << 10;

  static final int MAX_BYTES = 256 << 10;

  /** Between those bounds, the zeros are for so many syncs. */
  private static final int SYNCS_SERVED = 16;

  /** Syncs of at most this much are small. It is what ext4's journal writes for a longer file. */
  private static final int SMALL_BYTES = 24 << 10;

  /** A larger sync counts as this much, so that one alone does not end the preallocation. */
  private static final int LARGE_BYTES = 4 * SMALL_BYTES;

  /** The syncs that the usual size stands for when it is averaged with a new one. */
  private static final int REMEMBERED = 7;

  /** The moving average of the syncs' entries; 0 before the first. */
  private long usualBytes;

  /** A sync is about to make so many bytes of entries durable. */
  void syncing(long bytes) {
    int weight = usualBytes == 0 ? 0 : REMEMBERED;
    usualBytes = (weight * usualBytes + Math.min(bytes, LARGE_BYTES)) / (weight + 1);
  }

  /** Those that follow the entries of that sync, if it makes the file longer anyway. */
  int bytes() {
    return usualBytes > SMALL_BYTES
        ? 0
        : Math.clamp(SYNCS_SERVED * usualBytes, MIN_BYTES, MAX_BYTES);
  }
}
