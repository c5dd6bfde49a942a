package io.silkkv.engine.iterator;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.ValueKind;
import io.silkkv.engine.range.RangeDeletion;

/**
 * A position in a run of internal entries, ordered by user key ascending, then sequence descending
 * (the newest version of a key comes first). Starts without position. Not thread-safe.
 */
public interface InternalIterator extends AutoCloseable {
  boolean valid();

  void seekToFirst();

  void seekToLast();

  /**
   * Moves to the first entry at or after (userKey, sequence) in internal order: the newest version
   * of {@code userKey} that is not newer than {@code sequence}, or else the first entry of the next
   * key.
   */
  void seek(Slice userKey, long sequence);

  /** Moves to the last entry at or before (userKey, sequence) in internal order. */
  void seekForPrev(Slice userKey, long sequence);

  /** Requires {@link #valid()}. */
  void next();

  /** Requires {@link #valid()}. */
  void prev();

  /**
   * Leaves an entry that a range tombstone hides, like {@link #next} or {@link #prev}. It may leave
   * out any further entries that the tombstone hides, and no others.
   */
  default void skip(RangeDeletion tombstone, boolean ascending) {
    step(ascending);
  }

  /** {@link #next} or {@link #prev}. */
  default void step(boolean ascending) {
    if (ascending) {
      next();
    } else {
      prev();
    }
  }

  /** Moves to the first entry after a range, or to the last one before it. */
  default void seekPast(RangeDeletion range, boolean ascending) {
    if (ascending) {
      seek(range.end(), Long.MAX_VALUE);
    } else {
      seekForPrev(range.start(), Long.MAX_VALUE);
    }
  }

  /** User key; valid until the next move. */
  Slice key();

  long sequence();

  ValueKind kind();

  /** Value (empty for a deletion); valid until the next move. */
  Slice value();

  @Override
  void close();
}
