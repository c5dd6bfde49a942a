package io.silkkv.engine.sstable;

import io.silkkv.engine.api.Slice;

/** Short keys between two keys: they keep the index small. */
final class Separator {
  /** Separators up to this length need no larger blocks. */
  private static final int SHORT_BYTES = 64;

  private Separator() {}

  /**
   * The size at which a block ends, if a separator of a length would follow it. Keys with a long
   * common prefix have no short separator. With blocks of the usual size, the top index would hold
   * nearly each of them on the heap.
   *
   * @param separators how many of them the block should be worth
   */
  static long blockBytes(int usual, int separatorBytes, int separators) {
    return Math.max(usual, (long) separators * (separatorBytes - SHORT_BYTES));
  }

  /**
   * A key that is at or after {@code last} and before {@code next}, as short as is easily found.
   *
   * @param last before {@code next}
   */
  static Slice between(Slice last, Slice next) {
    int differs = last.commonPrefixLength(next);
    if (differs == last.length()) {
      return last;
    }
    int lastByte = last.byteAt(differs) & 0xff;
    if (lastByte + 1 < (next.byteAt(differs) & 0xff)) {
      return incremented(last, differs);
    }
    // Cutting here could reach next; any longer prefix of last stays before it.
    for (int i = differs + 1; i < last.length(); i++) {
      if (last.byteAt(i) != (byte) 0xff) {
        return incremented(last, i);
      }
    }
    return last;
  }

  /** The key up to and including {@code index}, with that byte one larger. */
  private static Slice incremented(Slice key, int index) {
    byte[] bytes = key.slice(0, index + 1).toByteArray();
    bytes[index]++;
    return Slice.wrap(bytes);
  }
}
