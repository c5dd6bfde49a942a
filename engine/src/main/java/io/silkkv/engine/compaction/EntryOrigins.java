package io.silkkv.engine.compaction;

import io.silkkv.engine.api.EngineStats.Written;

/**
 * Classifies the entries that a compaction writes, for the statistics: new to the output level, an
 * update of a key there, or a copy of that level's own. They pass in internal order. Not
 * thread-safe.
 */
final class EntryOrigins {
  private long fresh;
  private long updated;
  private long copied;

  /** What the key at hand added to the fresh ones. */
  private long freshOfKey;

  private boolean fromLower;

  /**
   * The next entry.
   *
   * @param sameKey whether the one before had the same key
   * @param lower whether it comes from the level that is written to
   */
  void entry(boolean sameKey, boolean lower) {
    if (!sameKey) {
      freshOfKey = 0;
    } else if (lower) {
      fresh -= freshOfKey;
      updated += freshOfKey;
      freshOfKey = 0;
    }
    fromLower = lower;
  }

  /** The entry at hand was written, and is so long. */
  void kept(int bytes) {
    if (fromLower) {
      copied += bytes;
    } else {
      fresh += bytes;
      freshOfKey += bytes;
    }
  }

  /** The statistics, in proportion, when so many bytes were written to files. */
  Written scaledTo(long fileBytes) {
    long all = fresh + updated + copied;
    if (all == 0) {
      return new Written(0, 0, 0, fileBytes);
    }
    long scaledFresh = (long) ((double) fileBytes * fresh / all);
    long scaledUpdated = (long) ((double) fileBytes * updated / all);
    return new Written(0, scaledFresh, scaledUpdated, fileBytes - scaledFresh - scaledUpdated);
  }
}
