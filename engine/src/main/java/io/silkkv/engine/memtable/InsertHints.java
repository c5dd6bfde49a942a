package io.silkkv.engine.memtable;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Hints for a skip list: by the hash of a key, the node after which that key was last inserted. Its
 * newest version follows that node, and its next one belongs there too, unless another key has come
 * between. So a hot key is spared a search, whose cache misses are the largest part of a get and of
 * applying a put.
 *
 * <p>Takes up to two bytes of heap per entry of the memtable. One writer, any number of readers; a
 * reader that gets a node sees all that the writer did before it named that node.
 */
final class InsertHints {
  private static final int ENTRIES_PER_SLOT = 8;

  /** 64 KiB stay in a CPU's cache, so that other keys lose little. */
  private static final int MAX_SLOTS = 1 << 13;

  /** Each holds a hash above a node. Their number is a power of two. */
  private volatile AtomicLongArray slots = new AtomicLongArray(1);

  private int entries;

  /** Only a guess; {@link SkipList#NONE} when there is none. */
  int of(int hash) {
    AtomicLongArray known = slots;
    long slot = known.getAcquire(indexOf(hash, known));
    return hashIn(slot) == hash ? (int) slot : SkipList.NONE;
  }

  void remember(int hash, int node) {
    AtomicLongArray known = slots;
    if (known.length() < MAX_SLOTS && ++entries > known.length() * ENTRIES_PER_SLOT) {
      known = doubled(known);
      slots = known;
    }
    known.setRelease(indexOf(hash, known), (long) hash << Integer.SIZE | node);
  }

  private static AtomicLongArray doubled(AtomicLongArray known) {
    var larger = new AtomicLongArray(2 * known.length());
    for (int i = 0; i < known.length(); i++) {
      long slot = known.getPlain(i);
      larger.setPlain(indexOf(hashIn(slot), larger), slot);
    }
    return larger;
  }

  private static int hashIn(long slot) {
    return (int) (slot >> Integer.SIZE);
  }

  /** The multiplication spreads keys that differ only in their last bytes. */
  private static int indexOf(int hash, AtomicLongArray slots) {
    return ((hash * 0x9E3779B1) >>> Short.SIZE) & (slots.length() - 1);
  }
}
