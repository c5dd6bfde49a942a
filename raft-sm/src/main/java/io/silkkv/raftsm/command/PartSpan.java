package io.silkkv.raftsm.command;

import io.silkkv.engine.api.Slice;

/**
 * The key span of one part of a transaction. They lay in one shard when the attempt began. Steps
 * find a part by these keys, whatever has split or merged since.
 *
 * @param endsBefore whether {@code last} is left out. A part that ends with a range has no last key
 */
public record PartSpan(Slice first, Slice last, boolean endsBefore) {

  private static final Slice SMALLEST_KEY = Slice.wrap(new byte[1]);

  public PartSpan {
    if (first.isEmpty() || first.compareTo(last) >= (endsBefore ? 0 : 1)) {
      throw new IllegalArgumentException("no part spans these keys");
    }
  }

  /** From one key to another, with both. */
  public PartSpan(Slice first, Slice last) {
    this(first, last, false);
  }

  /** Of the keys from start to before end. */
  public static PartSpan before(Slice start, Slice end) {
    return new PartSpan(start.isEmpty() ? SMALLEST_KEY : start, end, true);
  }

  /** The first key behind it. */
  public Slice end() {
    return endsBefore ? last : KeyInterval.next(last);
  }

  /** Whether it has this key or a later one. */
  public boolean reaches(Slice key) {
    return last.compareTo(key) >= (endsBefore ? 1 : 0);
  }

  public boolean overlaps(PartSpan other) {
    return reaches(other.first) && other.reaches(first);
  }

  /** Of its keys, as they are stored. */
  public long bytes() {
    return (long) first.length() + KeyInterval.storedEnd(last).length();
  }

  /** A copy with bytes of its own. */
  public PartSpan copy() {
    Slice own = first.copy();
    return new PartSpan(own, first.equals(last) ? own : KeyInterval.copyEnd(last), endsBefore);
  }
}
