package io.silkkv.engine.read;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.range.RangeDeletion;
import io.silkkv.engine.range.RangeUnion;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds live keys that were written after a sequence. It passes older entries in the way that a
 * cursor passes those under a range tombstone, and reads no blob file.
 *
 * @param sequence newest visible sequence
 * @param clock keys that expired before this are not found
 */
record NewerKeys(ReadState state, long sequence, long clock) {

  /** The first one in {@code [start, end)}; null when there is none. */
  @Nullable Slice first(Slice start, Slice end, long after) {
    if (after >= sequence || start.compareTo(end) >= 0) {
      return null;
    }
    RangeDeletion older = new RangeDeletion(start, end, after + 1);
    RangeUnion ranges = state.ranges();
    try (InternalIterator entries = state.newer(start, end, after, IoClass.CLIENT_READ)) {
      Slice dead = null;
      entries.seek(start, Long.MAX_VALUE);
      while (entries.valid() && entries.key().compareTo(end) < 0) {
        if (entries.sequence() <= after) {
          entries.skip(older, true);
        } else if (entries.sequence() > sequence || Objects.equals(entries.key(), dead)) {
          entries.next();
        } else if (isLive(entries, ranges)) {
          return entries.key().copy();
        } else {
          dead = entries.key().copy();
          entries.next();
        }
      }
      return null;
    }
  }

  private boolean isLive(InternalIterator entry, RangeUnion ranges) {
    return !entry.kind().isTombstone()
        && ranges.newestOf(entry.key(), sequence) <= entry.sequence()
        && !VersionedValue.isOver(UserCursor.expiresAt(entry.kind(), entry.value()), clock);
  }
}
