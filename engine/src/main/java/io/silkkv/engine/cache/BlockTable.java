package io.silkkv.engine.cache;

import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.Nullable;

/**
 * Finds published blocks by what they are. Blocks are known by the numbers of their slots and
 * chained in arrays of numbers, so that nothing is made for an entry. Changes are made under the
 * lock of the cache; readers take none. One that walks through a bucket while a block leaves it for
 * another may lose its way: then it misses a block that is there, and reads it from the file once
 * more.
 */
final class BlockTable {
  /** Longer walks have lost their way, or nearly. */
  private static final int MAX_STEPS = 256;

  private final BlockMemory memory;

  /** Slot number + 1 of the first block of each; 0 for none. */
  private final AtomicIntegerArray buckets;

  /** By slot, the one that follows, as above. */
  private final AtomicIntegerArray next;

  private final int mask;

  /**
   * @param memory that the blocks lie in
   * @param blocks that it will hold, more or less
   */
  BlockTable(BlockMemory memory, long blocks) {
    int size = (int) Math.min(1 << 28, Long.highestOneBit(Math.max(1, blocks * 2 - 1)));
    this.memory = memory;
    this.buckets = new AtomicIntegerArray(size);
    this.next = new AtomicIntegerArray(memory.slots());
    this.mask = size - 1;
  }

  /** Spreads a block's name over all bits. */
  static long hash(long cacheId, long fileOffset) {
    long mixed = (cacheId * 0x9e3779b97f4a7c15L + fileOffset) * 0xbf58476d1ce4e5b9L;
    return mixed ^ (mixed >>> 32);
  }

  private int bucketOf(long cacheId, long fileOffset) {
    return (int) hash(cacheId, fileOffset) & mask;
  }

  /** The block, with a pin for the caller. */
  @Nullable Block find(long cacheId, long fileOffset) {
    int at = buckets.getAcquire(bucketOf(cacheId, fileOffset));
    for (int steps = 0; at != 0 && steps < MAX_STEPS; steps++) {
      Block block = memory.block(at - 1);
      if (block.tryPin(cacheId, fileOffset)) {
        return block;
      }
      at = next.getAcquire(at - 1);
    }
    return null;
  }

  /** The block, without a pin; under the lock, which makes the answer exact. */
  @Nullable Block findLocked(long cacheId, long fileOffset) {
    int at = buckets.getPlain(bucketOf(cacheId, fileOffset));
    while (at != 0) {
      Block block = memory.block(at - 1);
      if (block.is(cacheId, fileOffset)) {
        return block;
      }
      at = next.getPlain(at - 1);
    }
    return null;
  }

  /** Under the lock. */
  void add(Block block) {
    int bucket = bucketOf(block.cacheId(), block.fileOffset());
    next.setRelease(block.slotNumber(), buckets.getPlain(bucket));
    buckets.setRelease(bucket, block.slotNumber() + 1);
  }

  /** Under the lock; the block is here. */
  void remove(Block block) {
    int bucket = bucketOf(block.cacheId(), block.fileOffset());
    int wanted = block.slotNumber() + 1;
    int behind = next.getPlain(block.slotNumber());
    int at = buckets.getPlain(bucket);
    if (at == wanted) {
      buckets.setRelease(bucket, behind);
      return;
    }
    while (next.getPlain(at - 1) != wanted) {
      at = next.getPlain(at - 1);
    }
    next.setRelease(at - 1, behind);
  }
}
