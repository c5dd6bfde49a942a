package io.silkkv.engine.memtable;

/**
 * Insert hints for a skip list: by the hash of a key, the node after which that key was last
 * inserted. Its next version belongs there too, unless another key has come between. So a hot key
 * is spared a search, whose cache misses are the largest part of applying a put.
 *
 * <p>Takes up to two bytes of heap per entry of the memtable. For the memtable's writer only.
 */
final class InsertHints {
  private static final int ENTRIES_PER_SLOT = 8;

  /** 64 KiB stay in a CPU's cache, so that other keys lose little. */
  private static final int MAX_SLOTS = 1 << 13;

  /** Each holds a hash above a node. Their number is a power of two. */
  private long[] slots = new long[1];

  private int entries;

  /** Only a guess; {@link SkipList#NONE} when there is none. */
  int of(int hash) {
    long slot = slots[indexOf(hash)];
    return hashIn(slot) == hash ? (int) slot : SkipList.NONE;
  }

  void remember(int hash, int node) {
    if (slots.length < MAX_SLOTS && ++entries > slots.length * ENTRIES_PER_SLOT) {
      long[] known = slots;
      slots = new long[2 * known.length];
      for (long slot : known) {
        slots[indexOf(hashIn(slot))] = slot;
      }
    }
    slots[indexOf(hash)] = (long) hash << Integer.SIZE | node;
  }

  private static int hashIn(long slot) {
    return (int) (slot >> Integer.SIZE);
  }

  /** The multiplication spreads keys that differ only in their last bytes. */
  private int indexOf(int hash) {
    return ((hash * 0x9E3779B1) >>> Short.SIZE) & (slots.length - 1);
  }
}
