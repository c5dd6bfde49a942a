package io.silkkv.engine.cache;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The memory of cached blocks: a few large arrays, which stay to the end, so that what the cache
 * turns over is no work for the garbage collector. It does not move arrays of this size, or only
 * once. The {@link Block}s that describe slots stay as well, and become others: of a block that
 * enters the cache and leaves it nothing is garbage.
 *
 * <p>A cache of up to 512 MiB is made at once. If it came with the first blocks, a reader would now
 * and then wait for an array of megabytes, each collection until the cache is full would copy new
 * descriptions, and a heap in use might have no space for such arrays any more. A larger one grows
 * ahead of its blocks, by arrays that are allocated outside the lock ({@link #wantedBytes}):
 * zeroing gigabytes would delay the start, and take memory that a node with little data never
 * needs.
 *
 * <p>Arrays are cut into chunks of 64 KiB. A chunk is empty, or cut into slots of one size for
 * small blocks (half a chunk, a third, and so on down to a 32nd: what a block leaves of its slot is
 * 6 % on average), or part of a run of chunks for one large block. A chunk whose last slot becomes
 * free is empty again, so sizes take memory from each other; {@link #victims} says which blocks
 * have to go for that when the free slots have the wrong sizes.
 *
 * <p>Under the lock of the cache, but for {@link #fits} and {@link #block}; each call takes some
 * ten steps.
 */
final class BlockMemory {
  /** Size of a chunk, in caches of 8 MiB and more; smaller ones have smaller chunks. */
  private static final int CHUNK_BYTES = 64 << 10;

  /** A small cache has at least so many chunks, so that a few sizes get along in it. */
  private static final int MIN_CHUNKS = 128;

  /** Size of most blocks: slots of this size have their {@link Block} from the beginning. */
  private static final int USUAL_SLOT_BYTES = 4 << 10;

  /** No slot is smaller: a {@link Block} should cost little beside what it describes. */
  private static final int MIN_SLOT_BYTES = 2 << 10;

  /**
   * Chunks of an array. One less than a power of two: with its header the array then fills a power
   * of two bytes, which wastes nothing where the collector gives large arrays whole regions.
   */
  private static final int CHUNKS_PER_ARRAY = 127;

  private static final long MAX_BYTES_AT_ONCE = 512L << 20;

  /** Unused chunks that a growing cache keeps ready: 64 MiB. */
  private static final int CHUNKS_AHEAD = 8 * CHUNKS_PER_ARRAY;

  /** A block may take this part of the capacity at most. */
  private static final int LARGEST_PART = 8;

  private static final int MAX_SLOTS = CHUNK_BYTES / MIN_SLOT_BYTES;

  /** Candidates among which the cheapest is evicted. */
  private static final int CANDIDATES = 8;

  // What a chunk is: the number of its slots, or one of these.
  private static final byte EMPTY = 0;
  private static final byte RUN = -1;
  private static final byte RUN_CONTINUES = -2;

  private static final int NONE = -1;

  /** What freed slots are filled with while assertions are on, so that late readers notice. */
  private static final byte POISON = (byte) 0xdb;

  private final BlockCache cache;
  private final int chunkBytes;
  private final int chunks;
  private final byte[][] arrays;
  private final BitSet empty;
  private final byte[] shapes;

  /** Free slots of each cut chunk, a bit each. */
  private final int[] free;

  /** By slot, {@value #MAX_SLOTS} for each chunk; a run has the first one of its first chunk. */
  private final AtomicReferenceArray<@Nullable Block> blocks;

  /** First chunk with free slots, by number of slots; the others follow. */
  private final int[] partial = new int[MAX_SLOTS + 1];

  private final int[] next;
  private final int[] previous;

  /** Where candidates for eviction are looked for. */
  private int hand;

  /** Chunks below this have an array. */
  private int allocated;

  /** No chunk above this was ever used. */
  private int highestUsed;

  /**
   * @param cache that the blocks belong to
   * @param bytes most to use
   */
  BlockMemory(BlockCache cache, long bytes) {
    this.cache = cache;
    long part = Long.highestOneBit(Math.max(1, bytes / MIN_CHUNKS));
    this.chunkBytes = (int) Math.max(MIN_SLOT_BYTES, Math.min(CHUNK_BYTES, part));
    this.chunks = (int) Math.min(Integer.MAX_VALUE / MAX_SLOTS - 1, bytes / chunkBytes);
    this.arrays = new byte[(chunks + CHUNKS_PER_ARRAY - 1) / CHUNKS_PER_ARRAY][];
    this.empty = new BitSet(chunks);
    this.shapes = new byte[chunks];
    this.free = new int[chunks];
    this.blocks = new AtomicReferenceArray<>(chunks * MAX_SLOTS);
    this.next = new int[chunks];
    this.previous = new int[chunks];
    Arrays.fill(partial, NONE);
    int chunksAtOnce = bytes <= MAX_BYTES_AT_ONCE ? chunks : CHUNKS_AHEAD;
    while (allocated < chunksAtOnce) {
      add(new byte[nextArrayBytes()]);
    }
    for (int chunk = 0; chunk < chunksAtOnce; chunk++) {
      for (int slot = 0; slot < Math.max(1, chunkBytes / USUAL_SLOT_BYTES); slot++) {
        Block _ = blockAt(chunk, slot);
      }
    }
  }

  /** The length of the array to {@link #add} next; 0 while enough unused chunks are ready. */
  int wantedBytes() {
    return allocated - highestUsed < CHUNKS_AHEAD ? nextArrayBytes() : 0;
  }

  private int nextArrayBytes() {
    return (endOfArray(allocated) - allocated) * chunkBytes;
  }

  void add(byte[] array) {
    int end = endOfArray(allocated);
    arrays[allocated / CHUNKS_PER_ARRAY] = array;
    empty.set(allocated, end);
    allocated = end;
  }

  /** Whether all arrays exist. Before that, no block has to leave for another. */
  boolean isFullSize() {
    return allocated == chunks;
  }

  /** Whether a block of that size may have a place here at all. */
  boolean fits(int length) {
    int wanted = chunksFor(length);
    return wanted <= CHUNKS_PER_ARRAY && wanted <= Math.max(1, chunks / LARGEST_PART) && chunks > 0;
  }

  /** Size of the slot of a block. */
  int slotBytes(int length) {
    int slots = slotsFor(length);
    return slots == 0 ? chunksFor(length) * chunkBytes : chunkBytes / slots;
  }

  /** Slots are numbered from 0 up to here; not all numbers are used. */
  int slots() {
    return blocks.length();
  }

  /** The block of a slot that was in use before. Needs no lock. */
  Block block(int number) {
    return Objects.requireNonNull(blocks.getAcquire(number));
  }

  /** Number of chunks. */
  int chunks() {
    return chunks;
  }

  /** Blocks of a chunk that are in use by readers now. */
  int inUse(int chunk) {
    int count = 0;
    for (int slots = taken(chunk); slots != 0; slots &= slots - 1) {
      count += blockAt(chunk, Integer.numberOfTrailingZeros(slots)).isInUse() ? 1 : 0;
    }
    return count;
  }

  /**
   * A block whose slot can hold a length that {@link #fits}; null when nothing of its size is free.
   */
  @Nullable Block allocate(int length) {
    int slots = slotsFor(length);
    return slots == 0 ? run(chunksFor(length)) : slot(slots);
  }

  /** The block's last pin is gone. */
  void free(Block block) {
    assert poison(block);
    block.vacate();
    int chunk = block.slotNumber() / MAX_SLOTS;
    int slot = block.slotNumber() % MAX_SLOTS;
    if (shapes[chunk] == RUN) {
      int end = chunk + block.slotBytes() / chunkBytes;
      Arrays.fill(shapes, chunk, end, EMPTY);
      empty.set(chunk, end);
      return;
    }
    int slots = shapes[chunk];
    if (free[chunk] == 0) {
      link(chunk, slots);
    }
    free[chunk] |= 1 << slot;
    if (free[chunk] == allFree(slots)) {
      unlink(chunk, slots);
      shapes[chunk] = EMPTY;
      empty.set(chunk);
    }
  }

  /**
   * Blocks that, once they are out of the cache, free a slot for one of that length. The cheapest
   * of a few places, among those without blocks in use; no blocks when all of them have some.
   */
  List<Block> victims(int length) {
    int width = chunksFor(length);
    int best = NONE;
    long least = Long.MAX_VALUE;
    for (int i = 0; i < CANDIDATES; i++) {
      int first = nextWindow(width);
      long cost = cost(first, width);
      if (cost < least) {
        least = cost;
        best = first;
      }
    }
    return best == NONE ? List.of() : blocksIn(best, width);
  }

  /** Number of slots of the chunks that hold such blocks; 0 for a run of chunks. */
  private int slotsFor(int length) {
    int slots = Math.min(chunkBytes / MIN_SLOT_BYTES, chunkBytes / Math.max(1, length));
    if (slots <= 1) {
      return 0;
    }
    // All numbers up to 16, then eight between powers of two: few sizes, each close to the next.
    int step = Math.max(1, Integer.highestOneBit(slots) / 8);
    return slots / step * step;
  }

  private int chunksFor(int length) {
    return (int) (((long) length + chunkBytes - 1) / chunkBytes);
  }

  private @Nullable Block slot(int slots) {
    int chunk = partial[slots];
    if (chunk == NONE) {
      chunk = empty.nextSetBit(0);
      if (chunk < 0) {
        return null;
      }
      empty.clear(chunk);
      highestUsed = Math.max(highestUsed, chunk);
      shapes[chunk] = (byte) slots;
      free[chunk] = allFree(slots);
      link(chunk, slots);
    }
    int slot = Integer.numberOfTrailingZeros(free[chunk]);
    free[chunk] &= free[chunk] - 1;
    if (free[chunk] == 0) {
      unlink(chunk, slots);
    }
    int bytes = chunkBytes / slots;
    Block block = blockAt(chunk, slot);
    block.place(startOf(chunk) + slot * bytes, bytes);
    return block;
  }

  /** Empty chunks beside each other, in one array. */
  private @Nullable Block run(int width) {
    int first = empty.nextSetBit(0);
    while (first >= 0) {
      int end = empty.nextClearBit(first);
      end = Math.min(end, endOfArray(first));
      if (end - first >= width) {
        empty.clear(first, first + width);
        highestUsed = Math.max(highestUsed, first + width - 1);
        Arrays.fill(shapes, first, first + width, RUN_CONTINUES);
        shapes[first] = RUN;
        Block block = blockAt(first, 0);
        block.place(startOf(first), width * chunkBytes);
        return block;
      }
      first = empty.nextSetBit(end);
    }
    return null;
  }

  /** The block of a slot, which is made if need be. */
  private Block blockAt(int chunk, int slot) {
    int number = chunk * MAX_SLOTS + slot;
    Block block = blocks.getPlain(number);
    if (block == null) {
      block = new Block(cache, arrays[chunk / CHUNKS_PER_ARRAY], number);
      blocks.setRelease(number, block);
    }
    return block;
  }

  /** Slots of a chunk that are not free, a bit each. */
  private int taken(int chunk) {
    int shape = shapes[chunk];
    return shape > 0 ? allFree(shape) & ~free[chunk] : shape == RUN ? 1 : 0;
  }

  /** The next place of some chunks beside each other in one array. */
  private int nextWindow(int width) {
    int first = hand;
    if (first + width > endOfArray(first)) {
      first = endOfArray(first) >= chunks ? 0 : endOfArray(first);
    }
    if (first + width > endOfArray(first)) {
      // The last array may be shorter than the block is wide.
      first = 0;
    }
    hand = first + width >= chunks ? 0 : first + width;
    return first;
  }

  /** Bytes that would have to go; the most there can be when something is in use. */
  private long cost(int first, int width) {
    long bytes = 0;
    for (Block block : blocksIn(first, width)) {
      if (block.isInUse()) {
        return Long.MAX_VALUE;
      }
      bytes += block.slotBytes();
    }
    return bytes;
  }

  /** Blocks that lie in some chunks, even if only in part. */
  private List<Block> blocksIn(int first, int width) {
    List<Block> found = new ArrayList<>();
    int from = first;
    while (shapes[from] == RUN_CONTINUES) {
      from--;
    }
    for (int chunk = from; chunk < first + width; chunk++) {
      for (int slots = taken(chunk); slots != 0; slots &= slots - 1) {
        found.add(blockAt(chunk, Integer.numberOfTrailingZeros(slots)));
      }
    }
    return found;
  }

  private void link(int chunk, int slots) {
    int first = partial[slots];
    next[chunk] = first;
    previous[chunk] = NONE;
    if (first != NONE) {
      previous[first] = chunk;
    }
    partial[slots] = chunk;
  }

  private void unlink(int chunk, int slots) {
    if (previous[chunk] == NONE) {
      partial[slots] = next[chunk];
    } else {
      next[previous[chunk]] = next[chunk];
    }
    if (next[chunk] != NONE) {
      previous[next[chunk]] = previous[chunk];
    }
  }

  private int startOf(int chunk) {
    return chunk % CHUNKS_PER_ARRAY * chunkBytes;
  }

  private int endOfArray(int chunk) {
    return Math.min(chunks, (chunk / CHUNKS_PER_ARRAY + 1) * CHUNKS_PER_ARRAY);
  }

  private static int allFree(int slots) {
    return -1 >>> (MAX_SLOTS - slots);
  }

  private static boolean poison(Block block) {
    Arrays.fill(block.array(), block.offset(), block.offset() + block.slotBytes(), POISON);
    return true;
  }
}
