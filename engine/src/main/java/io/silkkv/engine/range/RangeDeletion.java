package io.silkkv.engine.range;

import io.silkkv.engine.api.Slice;

/**
 * A range tombstone. It deletes every older version of the keys in {@code [start, end)}.
 *
 * @param start first key
 * @param end first key after the range; greater than the start
 * @param sequence the deletion's own; versions with a smaller one are deleted
 */
public record RangeDeletion(Slice start, Slice end, long sequence) {
  public RangeDeletion {
    if (start.compareTo(end) >= 0) {
      throw new IllegalArgumentException("a range must not end before its start");
    }
  }

  /** Whether it deletes a version of a key. */
  public boolean hides(Slice key, long version) {
    return version < sequence && start.compareTo(key) <= 0 && key.compareTo(end) < 0;
  }
}
