package io.silkkv.engine.cache;

import io.silkkv.engine.cache.BlockCache.Kind;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The eviction policy for the blocks of one kind: S3-FIFO (Yang, Zhang, Qiu, Yue, Rashmi: "FIFO
 * queues are all you need for cache eviction", SOSP 2023). New blocks enter the small queue. Those
 * that are used twice there move to the main queue, and the others are evicted. A block that
 * returns soon after that ({@link GhostQueue}) enters the main queue directly, where a used block
 * is reinserted up to three times. A use only increments a counter in the block, so readers need no
 * lock.
 *
 * <p>{@linkplain Kind#isPreloaded Preloaded} blocks have an instance of their own, and leave it
 * once a reader has used them. Indexes and filters enter its main queue directly.
 *
 * <p>Pinned blocks are skipped. Guarded by the lock of the cache.
 */
final class EvictionOrder {
  /** The short queue may have this part of the bytes; beyond it leaves first. */
  private static final int SMALL_PART = 10;

  /** Uses that take a block to the main queue. */
  private static final int PROMOTION_USES = 2;

  /** So many blocks are reinserted, at most, before the next one leaves in spite of its uses. */
  private static final int MAX_REINSERTIONS = 64;

  /** So many blocks are examined, at most, for one that nobody holds. */
  private static final int MAX_STEPS = 2 * MAX_REINSERTIONS;

  /** The evictions over which {@link #worth} is averaged. */
  private static final int EVICTIONS = 1_024;

  private final BlockMemory memory;
  private final GhostQueue ghosts;
  private final Queue small;
  private final Queue main;
  private final Function<Kind, EvictionOrder> orders;

  private double worth;

  /**
   * @param orders where a block goes that was preloaded and then used
   */
  EvictionOrder(
      BlockMemory memory,
      Neighbours neighbours,
      GhostQueue ghosts,
      Function<Kind, EvictionOrder> orders) {
    this.orders = orders;
    this.memory = memory;
    this.ghosts = ghosts;
    this.small = new Queue(neighbours);
    this.main = new Queue(neighbours);
  }

  /** Of each slot, the numbers of those before and after it, whatever queue it is in. */
  static final class Neighbours {
    private final int[] before;
    private final int[] behind;

    Neighbours(int slots) {
      this.before = new int[slots];
      this.behind = new int[slots];
    }
  }

  /** A chain of blocks, as the numbers of their slots; the first one has waited longest. */
  private static final class Queue {
    private static final int NONE = -1;

    private final int[] before;
    private final int[] behind;
    private int first = NONE;
    private int last = NONE;
    private long bytes;
    private long preloadedMetaBytes;
    private int count;

    Queue(Neighbours neighbours) {
      this.before = neighbours.before;
      this.behind = neighbours.behind;
    }

    void append(Block block) {
      int slot = block.slotNumber();
      before[slot] = last;
      behind[slot] = NONE;
      if (last == NONE) {
        first = slot;
      } else {
        behind[last] = slot;
      }
      last = slot;
      count(block, 1);
    }

    void remove(Block block) {
      int slot = block.slotNumber();
      if (before[slot] == NONE) {
        first = behind[slot];
      } else {
        behind[before[slot]] = behind[slot];
      }
      if (behind[slot] == NONE) {
        last = before[slot];
      } else {
        before[behind[slot]] = before[slot];
      }
      count(block, -1);
    }

    private void count(Block block, int sign) {
      int weight = sign * BlockCache.weigh(block);
      bytes += weight;
      preloadedMetaBytes += block.kind() == Kind.PRELOADED_META ? weight : 0;
      count += sign;
    }
  }

  /** What all of them weigh. */
  long bytes() {
    return small.bytes + main.bytes;
  }

  /**
   * The uses that evictions have come across lately, for each block that left. A block in the main
   * queue counts once per reinsertion, so this is about the part by which misses rise as space is
   * lost.
   */
  double worth() {
    return worth;
  }

  /** What those in the short queue weigh. */
  long smallQueueBytes() {
    return small.bytes;
  }

  /** The weight of the preloaded indexes and filters. */
  long preloadedMetaBytes() {
    return main.preloadedMetaBytes;
  }

  private static long hashOf(Block block) {
    return BlockTable.hash(block.cacheId(), block.fileOffset());
  }

  void add(Block block) {
    block.setInMainQueue(
        block.kind() == Kind.PRELOADED_META
            || ghosts.take(hashOf(block), small.count + main.count));
    queueOf(block).append(block);
  }

  void remove(Block block) {
    queueOf(block).remove(block);
  }

  private Queue queueOf(Block block) {
    return block.isInMainQueue() ? main : small;
  }

  /** Takes out the block that should leave; null when none of those that were examined may. */
  @Nullable Block evict() {
    for (int step = 0; step < MAX_STEPS; step++) {
      Queue queue = small.bytes * SMALL_PART > bytes() || main.count == 0 ? small : main;
      if (queue.count == 0) {
        return null;
      }
      Block victim = takeFirst(queue, step < MAX_REINSERTIONS);
      if (victim != null) {
        return victim;
      }
    }
    return null;
  }

  /** {@link #evict} from the small queue alone, of a block that has not earned promotion. */
  @Nullable Block evictFromSmallQueue() {
    for (int step = 0; step < MAX_STEPS && small.count > 0; step++) {
      Block victim = takeFirst(small, true);
      if (victim != null) {
        return victim;
      }
    }
    return null;
  }

  /** Takes out the first block of a queue; null when it goes on in one. */
  private @Nullable Block takeFirst(Queue queue, boolean mayReinsert) {
    Block block = memory.block(queue.first);
    queue.remove(block);
    if (block.isInUse()) {
      queue.append(block);
    } else if (block.isAdopted()) {
      block.adopt();
      orders.apply(block.kind()).add(block);
    } else if (queue == small) {
      worth += (double) block.uses() / EVICTIONS;
      if (block.uses() < PROMOTION_USES || !mayReinsert) {
        worth -= worth / EVICTIONS;
        ghosts.add(hashOf(block));
        return block;
      }
      block.setInMainQueue(true);
      block.setUses(0);
      main.append(block);
    } else {
      if (block.uses() == 0 || !mayReinsert) {
        worth -= worth / EVICTIONS;
        return block;
      }
      worth += 1.0 / EVICTIONS;
      block.setUses(block.uses() - 1);
      main.append(block);
    }
    return null;
  }

  /** Whether readers have shown that they need a block. */
  static boolean isWanted(Block block) {
    return block.kind().isPreloaded()
        ? block.isAdopted()
        : block.kind() == Kind.META || block.isInMainQueue() || block.uses() >= PROMOTION_USES;
  }
}
