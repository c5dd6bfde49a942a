package io.silkkv.engine.cache;

import io.silkkv.engine.cache.BlockCache.Kind;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Which of the blocks of one kind leaves next: S3-FIFO (Yang, Zhang, Qiu, Yue, Rashmi: "FIFO queues
 * are all you need for cache eviction", SOSP 2023). New blocks come into a short queue, from which
 * those that were used twice go on to the main one, and the others leave; so what is read once
 * passes by. Who comes back soon after that ({@link Ghosts}) goes to the main queue at once. There
 * a block that was used gets another turn, up to three. A use is counted in the block and moves
 * nothing, so readers need no lock here.
 *
 * <p>Blocks that came {@linkplain Kind#isAhead ahead} have an order of their own, which those leave
 * that a reader has used. Indexes and filters enter its main queue at once.
 *
 * <p>Blocks that readers hold are passed over. Under the lock of the cache.
 */
final class EvictionOrder {
  /** The short queue may have this part of the bytes; beyond it leaves first. */
  private static final int SHORT_PART = 10;

  /** Uses that take a block to the main queue. */
  private static final int PROOF = 2;

  /** So many blocks get another turn, at most, before the next one leaves in spite of its uses. */
  private static final int PATIENCE = 64;

  /** So many blocks are looked at, at most, for one that nobody holds. */
  private static final int MOST_STEPS = 2 * PATIENCE;

  /** The evictions over which {@link #worth} is averaged. */
  private static final int EVICTIONS = 1_024;

  private final BlockMemory memory;
  private final Ghosts ghosts;
  private final Queue fresh;
  private final Queue main;
  private final Function<Kind, EvictionOrder> orders;

  private double worth;

  /**
   * @param orders where a block goes on that came ahead and was used
   */
  EvictionOrder(
      BlockMemory memory,
      Neighbours neighbours,
      Ghosts ghosts,
      Function<Kind, EvictionOrder> orders) {
    this.orders = orders;
    this.memory = memory;
    this.ghosts = ghosts;
    this.fresh = new Queue(neighbours);
    this.main = new Queue(neighbours);
  }

  /** Of each slot, the numbers of those before and behind it, whatever queue it is in. */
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
    private long metaAheadBytes;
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
      metaAheadBytes += block.kind() == Kind.META_AHEAD ? weight : 0;
      count += sign;
    }
  }

  /** What all of them weigh. */
  long bytes() {
    return fresh.bytes + main.bytes;
  }

  /**
   * The uses that evictions have come across lately, for each block that left. A block in the main
   * queue counts once a turn, so this is about the part by which misses rise as room is lost.
   */
  double worth() {
    return worth;
  }

  /** What those in the short queue weigh. */
  long unprovenBytes() {
    return fresh.bytes;
  }

  /** What the indexes and filters weigh that came ahead. */
  long metaAheadBytes() {
    return main.metaAheadBytes;
  }

  private static long hashOf(Block block) {
    return BlockTable.hash(block.cacheId(), block.fileOffset());
  }

  void add(Block block) {
    block.setProven(
        block.kind() == Kind.META_AHEAD || ghosts.take(hashOf(block), fresh.count + main.count));
    queueOf(block).append(block);
  }

  void remove(Block block) {
    queueOf(block).remove(block);
  }

  private Queue queueOf(Block block) {
    return block.isProven() ? main : fresh;
  }

  /** Takes out the block that should leave; null when none of those that were looked at may. */
  @Nullable Block evict() {
    for (int step = 0; step < MOST_STEPS; step++) {
      Queue queue = fresh.bytes * SHORT_PART > bytes() || main.count == 0 ? fresh : main;
      if (queue.count == 0) {
        return null;
      }
      Block victim = takeFirst(queue, step < PATIENCE);
      if (victim != null) {
        return victim;
      }
    }
    return null;
  }

  /** The same from the short queue alone, of a block that has not earned a longer stay. */
  @Nullable Block evictUnproven() {
    for (int step = 0; step < MOST_STEPS && fresh.count > 0; step++) {
      Block victim = takeFirst(fresh, true);
      if (victim != null) {
        return victim;
      }
    }
    return null;
  }

  /** Takes out the first block of a queue; null when it goes on in one. */
  private @Nullable Block takeFirst(Queue queue, boolean patient) {
    Block block = memory.block(queue.first);
    queue.remove(block);
    if (block.isInUse()) {
      queue.append(block);
    } else if (block.isAdopted()) {
      block.adopt();
      orders.apply(block.kind()).add(block);
    } else if (queue == fresh) {
      worth += (double) block.uses() / EVICTIONS;
      if (block.uses() < PROOF || !patient) {
        worth -= worth / EVICTIONS;
        ghosts.add(hashOf(block));
        return block;
      }
      block.setProven(true);
      block.setUses(0);
      main.append(block);
    } else {
      if (block.uses() == 0 || !patient) {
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
    return block.kind().isAhead()
        ? block.isAdopted()
        : block.kind() == Kind.META || block.isProven() || block.uses() >= PROOF;
  }
}
