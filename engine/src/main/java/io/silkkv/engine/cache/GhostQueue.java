package io.silkkv.engine.cache;

/**
 * The ghost queue of S3-FIFO: the hashes and eviction times of recently evicted blocks. A block
 * that returns soon is worth more than a new one. Entries overwrite each other, so an answer may
 * now and then be wrong, either way. Guarded by the lock of the cache.
 */
final class GhostQueue {
  private static final int WAYS = 4;

  private final int[] prints;
  private final int[] leftAt;
  private final int mask;

  /** Counts those that left. */
  private int clock;

  /**
   * @param blocks to remember, more or less
   */
  GhostQueue(long blocks) {
    int sets = (int) Math.min(1 << 26, Long.highestOneBit(Math.max(1, blocks * 2 / WAYS)));
    this.prints = new int[sets * WAYS];
    this.leftAt = new int[sets * WAYS];
    this.mask = sets - 1;
  }

  private int setOf(long hash) {
    return ((int) hash & mask) * WAYS;
  }

  /** Never 0, which is an empty place. Of other bits than the set. */
  private static int printOf(long hash) {
    return (int) (hash >>> 32) | 1;
  }

  void add(long hash) {
    clock++;
    int set = setOf(hash);
    int place = set;
    for (int i = set; i < set + WAYS; i++) {
      if (prints[i] == 0) {
        place = i;
        break;
      }
      if (clock - leftAt[i] > clock - leftAt[place]) {
        place = i;
      }
    }
    prints[place] = printOf(hash);
    leftAt[place] = clock;
  }

  /**
   * Whether it left lately; forgets it.
   *
   * @param maxSince number of blocks that may have left since
   */
  boolean take(long hash, int maxSince) {
    int set = setOf(hash);
    for (int i = set; i < set + WAYS; i++) {
      if (prints[i] == printOf(hash)) {
        prints[i] = 0;
        return clock - leftAt[i] <= maxSince;
      }
    }
    return false;
  }
}
