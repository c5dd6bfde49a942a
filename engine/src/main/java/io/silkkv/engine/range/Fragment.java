package io.silkkv.engine.range;

import io.silkkv.engine.api.Slice;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The keys of {@code [start, end)}, and the sequences at which they were deleted. A node holds
 * hundreds of thousands, so a range that was deleted once is only this object and one array.
 * Immutable.
 */
final class Fragment {
  /** This object, the header and padding of its array, and its place in a list. */
  private static final int OVERHEAD_BYTES = 64;

  /** The start, then what follows the {@link #shared} bytes in the end: one byte for a prefix. */
  private final byte[] keys;

  private final int startLength;

  /** Leading bytes that both keys have in common. */
  private final int shared;

  private final long newest;
  private final @Nullable Sequences older;

  private Fragment(
      byte[] keys, int startLength, int shared, long newest, @Nullable Sequences older) {
    this.keys = keys;
    this.startLength = startLength;
    this.shared = shared;
    this.newest = newest;
    this.older = older;
  }

  /** A range that was deleted once. Copies the keys. */
  static Fragment of(Slice start, Slice end, long sequence) {
    int shared = start.commonPrefixLength(end);
    byte[] keys = new byte[start.length() + end.length() - shared];
    System.arraycopy(start.array(), start.offset(), keys, 0, start.length());
    System.arraycopy(
        end.array(), end.offset() + shared, keys, start.length(), end.length() - shared);
    return new Fragment(keys, start.length(), shared, sequence, null);
  }

  /** Other keys, deleted at the same sequences. */
  Fragment over(Slice start, Slice end) {
    if (compareStartTo(start) == 0 && compareEndTo(end) == 0) {
      return this;
    }
    return of(start, end, newest).deletedAt(newest, older);
  }

  /** These keys, deleted once more. */
  Fragment deletedAgain(long sequence) {
    return deletedAt(sequence, new Sequences(newest, older));
  }

  /** These keys, deleted at other sequences: at least one, newest first. */
  Fragment deletedAt(long[] sequences) {
    Sequences rest = null;
    for (int i = sequences.length - 1; i > 0; i--) {
      rest = new Sequences(sequences[i], rest);
    }
    return deletedAt(sequences[0], rest);
  }

  private Fragment deletedAt(long first, @Nullable Sequences rest) {
    return new Fragment(keys, startLength, shared, first, rest);
  }

  Slice start() {
    return Slice.wrap(keys, 0, startLength);
  }

  /** Makes a copy; {@link #compareEndTo} does not. */
  Slice end() {
    byte[] end = new byte[endLength()];
    System.arraycopy(keys, 0, end, 0, shared);
    System.arraycopy(keys, startLength, end, shared, end.length - shared);
    return Slice.wrap(end);
  }

  int endLength() {
    return shared + keys.length - startLength;
  }

  int compareStartTo(Slice key) {
    return Arrays.compareUnsigned(
        keys, 0, startLength, key.array(), key.offset(), key.offset() + key.length());
  }

  int compareEndTo(Slice key) {
    int split = key.offset() + Math.min(shared, key.length());
    int order = Arrays.compareUnsigned(keys, 0, shared, key.array(), key.offset(), split);
    return order != 0
        ? order
        : Arrays.compareUnsigned(
            keys, startLength, keys.length, key.array(), split, key.offset() + key.length());
  }

  long newest() {
    return newest;
  }

  /** The newest sequence that is not newer than a limit; 0 when there is none. */
  long newestUpTo(long limit) {
    if (newest <= limit) {
      return newest;
    }
    for (Sequences at = older; at != null; at = at.older) {
      if (at.newest <= limit) {
        return at.newest;
      }
    }
    return 0;
  }

  /** The oldest sequence that is newer than another; 0 when there is none. */
  long oldestAfter(long sequence) {
    long oldest = newest > sequence ? newest : 0;
    for (Sequences at = older; at != null && at.newest > sequence; at = at.older) {
      oldest = at.newest;
    }
    return oldest;
  }

  /** Newest first. */
  long[] sequences() {
    long[] all = new long[1 + Sequences.count(older)];
    all[0] = newest;
    int next = 1;
    for (Sequences at = older; at != null; at = at.older) {
      all[next++] = at.newest;
    }
    return all;
  }

  boolean hasSequencesOf(Fragment other) {
    return newest == other.newest && Arrays.equals(sequences(), other.sequences());
  }

  /** As if it shared nothing with others. */
  long heapBytes() {
    return OVERHEAD_BYTES + keys.length + (long) Sequences.HEAP_BYTES * Sequences.count(older);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Fragment that
        && startLength == that.startLength
        && shared == that.shared
        && Arrays.equals(keys, that.keys)
        && hasSequencesOf(that);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(keys) + Long.hashCode(newest);
  }
}
