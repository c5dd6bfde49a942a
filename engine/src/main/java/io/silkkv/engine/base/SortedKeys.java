package io.silkkv.engine.base;

import io.silkkv.engine.api.Slice;
import java.util.List;

/**
 * A sorted array of keys for fast binary search. The eight bytes that follow the common prefix of
 * each key are kept in one array of numbers, so a search touches few cache lines and compares full
 * keys only on a tie. Immutable.
 */
public final class SortedKeys {
  private final Slice[] keys;

  /** Leading bytes that all keys share. */
  private final int shared;

  /** The next eight bytes of each, the first one on top, padded with zeros. */
  private final long[] words;

  /**
   * @param keys ascending; the same one may occur more than once
   */
  public SortedKeys(List<Slice> keys) {
    this.keys = keys.toArray(new Slice[0]);
    this.words = new long[this.keys.length];
    this.shared =
        this.keys.length == 0
            ? 0
            : this.keys[0].commonPrefixLength(this.keys[this.keys.length - 1]);
    for (int i = 0; i < words.length; i++) {
      words[i] = word(this.keys[i]);
    }
  }

  /** Index of the first key that is at or after a key; the number of keys if there is none. */
  public int firstAtOrAfter(Slice key) {
    if (keys.length == 0) {
      return 0;
    }
    int common = shared == 0 ? 0 : keys[0].commonPrefixLength(key);
    if (common < shared) {
      // It differs from all of them at the same byte.
      return keys[0].compareTo(key) < 0 ? keys.length : 0;
    }
    long word = word(key) + Long.MIN_VALUE;
    int low = 0;
    int high = keys.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      long other = words[middle] + Long.MIN_VALUE;
      if (other < word || (other == word && keys[middle].compareTo(key) < 0)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private long word(Slice key) {
    byte[] array = key.array();
    int from = key.offset() + shared;
    int end = Math.min(from + Long.BYTES, key.offset() + key.length());
    if (end - from == Long.BYTES) {
      return Long.reverseBytes(LittleEndian.getLong(array, from));
    }
    long word = 0;
    int shift = Long.SIZE - Byte.SIZE;
    for (int at = from; at < end; at++, shift -= Byte.SIZE) {
      word |= (array[at] & 0xffL) << shift;
    }
    return word;
  }
}
