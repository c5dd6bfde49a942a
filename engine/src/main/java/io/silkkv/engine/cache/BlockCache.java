package io.silkkv.engine.cache;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The block cache that all engines of a node share, bounded in bytes and evicted by S3-FIFO ({@link
 * EvictionOrder}). Indexes and filters have priority over data blocks, up to three quarters of the
 * capacity, so that a scan over cold data cannot make every lookup read two more blocks.
 *
 * <p>{@linkplain Kind#isPreloaded Preloaded} blocks take free space, or replace data that was read
 * only once. In a full cache they may raise the readers' misses by a few percent: that is much
 * space beside scattered reads, and almost none beside a hot set.
 *
 * <p>Blocks are stored in {@link BlockMemory}, and a reader pins the one that it uses. An evicted
 * block keeps its slot until the last pin is released. If readers pin so many that a new block
 * finds no slot, it gets an array of its own and is not cached.
 *
 * <p>To add a block, call {@link #reserve}, fill and verify it, and call {@link #publish}. Neither
 * insertion nor eviction allocates, so churn creates no garbage.
 *
 * <p>Thread-safe. A hit and its release take no lock. The lock is a leaf, held for some hundred
 * steps at most; all work but {@link #grow} is done on the calling threads.
 */
public final class BlockCache {
  /** What a cached block costs on the heap beyond its slot, rounded up. */
  public static final int ENTRY_OVERHEAD_BYTES = 160;

  /** The part of the capacity that is not for slots but for what blocks cost beyond theirs. */
  private static final int OVERHEAD_PART = 16;

  /** Size of most blocks, for tables that have a place for each. */
  private static final int USUAL_BLOCK_BYTES = 4 << 10;

  /** Most objects that are kept beside the blocks; a dictionary has some 50 KiB. */
  private static final int MAX_DERIVED = 128;

  /** How often a block that finds no slot evicts others, before it goes without one. */
  private static final int MAX_ATTEMPTS = 8;

  /** Preloading needs more than this part of the capacity, because the next block may be larger. */
  private static final int MIN_PRELOAD_PART = 64;

  /** The part by which preloaded blocks may raise the misses of readers. */
  private static final double PRICE = 0.03;

  /** The part of the space for data that preloaded blocks may take, however cheap it is. */
  private static final double MAX_PRELOADED = 0.75;

  /** What a block is for. */
  public enum Kind {
    /** Entries. */
    DATA,
    /** An index or a filter. */
    META,
    /** Entries that no reader has asked for. */
    PRELOADED_DATA,
    /** An index or a filter that no reader has asked for. */
    PRELOADED_META;

    /** Whether it comes before any reader asks for it. */
    public boolean isPreloaded() {
      return this == PRELOADED_DATA || this == PRELOADED_META;
    }

    /** The kind of this block if it is preloaded. */
    public Kind preloaded() {
      return this == DATA || this == PRELOADED_DATA ? PRELOADED_DATA : PRELOADED_META;
    }
  }

  private final long capacityBytes;

  /** What blocks may weigh together. */
  private final long maxWeight;

  private final BlockTable table;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final BlockMemory memory;

  @GuardedBy("lock")
  private final EvictionOrder data;

  @GuardedBy("lock")
  private final EvictionOrder meta;

  @GuardedBy("lock")
  private final EvictionOrder preloaded;

  /** Whether a call of {@link #grow} is requested or running. */
  @GuardedBy("lock")
  private boolean growing;

  /** Called without the lock. */
  private volatile Runnable requestGrowth = this::grow;

  private final CacheIds ids = new CacheIds();
  private final DerivedObjects derived = new DerivedObjects(MAX_DERIVED);
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();
  private final LongAdder outside = new LongAdder();

  /**
   * @param capacityBytes most bytes to hold, {@link #ENTRY_OVERHEAD_BYTES} per block included; 0
   *     keeps nothing
   */
  public BlockCache(long capacityBytes) {
    if (capacityBytes < 0) {
      throw new IllegalArgumentException(
          "block cache capacity must be at least 0 bytes, not " + capacityBytes);
    }
    this.capacityBytes = capacityBytes;
    // With blocks of usual sizes a few hundredths of the slots are free, ready for the next ones.
    this.maxWeight = capacityBytes - capacityBytes / OVERHEAD_PART;
    this.memory = new BlockMemory(this, maxWeight);
    this.table = new BlockTable(memory, capacityBytes / USUAL_BLOCK_BYTES);
    EvictionOrder.Neighbours neighbours = new EvictionOrder.Neighbours(memory.slots());
    GhostQueue ghosts = new GhostQueue(capacityBytes / USUAL_BLOCK_BYTES);
    Map<Kind, EvictionOrder> adopting = new EnumMap<>(Kind.class);
    Function<Kind, EvictionOrder> orders = kind -> Objects.requireNonNull(adopting.get(kind));
    this.data = new EvictionOrder(memory, neighbours, ghosts, orders);
    this.meta = new EvictionOrder(memory, neighbours, ghosts, orders);
    this.preloaded =
        new EvictionOrder(
            memory, neighbours, new GhostQueue(capacityBytes / USUAL_BLOCK_BYTES), orders);
    adopting.put(Kind.DATA, data);
    adopting.put(Kind.META, meta);
  }

  /**
   * Takes the growth of a large cache off the readers' threads. If it falls behind, blocks are read
   * past the cache.
   *
   * @param request has {@link #grow} called on another thread; must not wait
   */
  public void onShortage(Runnable request) {
    requestGrowth = request;
  }

  /** Allocates memory until enough is ready, while readers go on. Call it once per request. */
  public void grow() {
    int bytes = extend(null);
    while (bytes > 0) {
      bytes = extend(new byte[bytes]);
    }
  }

  /** Adds an array, if one is given. Returns the length of the next, or 0 to end the growth. */
  private int extend(byte @Nullable [] array) {
    lock.lock();
    try {
      if (array != null) {
        memory.add(array);
      }
      int wanted = memory.wantedBytes();
      growing = wanted > 0;
      return wanted;
    } finally {
      lock.unlock();
    }
  }

  private long maxMetaWeight() {
    return maxWeight - maxWeight / 4;
  }

  /** A number for a file just opened; unlike file names it is unique in the whole node. */
  public long newId() {
    return ids.next();
  }

  /**
   * A number that all open hard links of a file share, and with it their blocks.
   *
   * @param identity equal only for links of one file; null when that is not known
   */
  public long sharedId(@Nullable Object identity) {
    return identity == null ? ids.next() : ids.acquire(identity);
  }

  /**
   * What the first open reader of a {@link #sharedId} has passed here, so that all keep one copy.
   *
   * @param own equal for all links of the file
   */
  public <T> T sharedByLinks(long cacheId, Class<T> type, T own) {
    return type.cast(ids.share(cacheId, own));
  }

  /** A reader is done with a number of either kind. Returns false while others still use it. */
  @CanIgnoreReturnValue
  public boolean releaseId(long cacheId) {
    return ids.release(cacheId);
  }

  /**
   * The block of a file at an offset, with a pin for the caller, or null when it is not here;
   * counts a hit or a miss.
   */
  public @Nullable Block get(long cacheId, long offset) {
    Block block = peek(cacheId, offset);
    (block == null ? misses : hits).increment();
    return block;
  }

  /** {@link #get} without counting. */
  public @Nullable Block peek(long cacheId, long offset) {
    Block block = table.find(cacheId, offset);
    if (block != null) {
      block.used();
    }
    return block;
  }

  /** {@link #peek} for the preloader. It counts as a use only of a preloaded block. */
  public @Nullable Block peekForPreload(long cacheId, long offset) {
    Block block = table.find(cacheId, offset);
    if (block != null && block.kind().isPreloaded()) {
      block.expected();
    }
    return block;
  }

  /** Whether preloaded blocks would stay for a while. */
  public boolean acceptsPreloads() {
    lock.lock();
    try {
      return preloaded.bytes() + preloadSpace() > maxWeight / MIN_PRELOAD_PART;
    } finally {
      lock.unlock();
    }
  }

  /** Whether indexes and filters could be preloaded without replacing any other such block. */
  public boolean hasSpaceForIndexes() {
    lock.lock();
    try {
      long preloadable =
          Math.min(preloadSpace(), maxMetaWeight() - meta.bytes() - preloaded.preloadedMetaBytes());
      return preloadable > maxWeight / MIN_PRELOAD_PART;
    } finally {
      lock.unlock();
    }
  }

  /** By how much the preloaded blocks may grow now. */
  @GuardedBy("lock")
  private long preloadSpace() {
    long free = maxWeight - weight();
    return Math.max(
        free, Math.min(free + data.smallQueueBytes(), maxPreloadedWeight() - preloaded.bytes()));
  }

  @GuardedBy("lock")
  private long maxPreloadedWeight() {
    return (long) ((maxWeight - meta.bytes()) * Math.min(MAX_PRELOADED, PRICE / data.worth()));
  }

  @GuardedBy("lock")
  private long weight() {
    return data.bytes() + meta.bytes() + preloaded.bytes();
  }

  /**
   * {@link #get} of a block that the caller has found before and remembers, at a fraction of the
   * cost.
   *
   * @return whether it is still here; only then does the caller have a pin
   */
  public boolean getAgain(Block remembered, long cacheId, long offset) {
    if (!remembered.tryPin(cacheId, offset)) {
      return false;
    }
    hits.increment();
    remembered.used();
    return true;
  }

  /**
   * Memory for a block, with a pin for the caller, who fills it and then publishes or releases it.
   * Always gives one: when the cache has no place for it, outside of the cache.
   *
   * @param length bytes
   */
  public Block reserve(long cacheId, long offset, Kind kind, int length) {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      boolean grow = false;
      lock.lock();
      try {
        if (!memory.fits(length)
            || !evictUntilFits(kind, memory.slotBytes(length) + ENTRY_OVERHEAD_BYTES)) {
          break;
        }
        Block block = allocate(kind, length);
        grow = !growing && memory.wantedBytes() > 0;
        growing |= grow;
        if (block != null) {
          block.assign(cacheId, offset, kind, length);
          return block;
        }
      } finally {
        lock.unlock();
        if (grow) {
          requestGrowth.run();
        }
      }
    }
    if (!kind.isPreloaded()) {
      outside.increment();
    }
    return Block.outside(length);
  }

  /** A slot, if there is one, or one can be had by evictions. */
  @GuardedBy("lock")
  private @Nullable Block allocate(Kind kind, int length) {
    Block block = memory.allocate(length);
    if (block == null && memory.isFullSize()) {
      List<Block> victims = memory.victims(length);
      if (kind.isPreloaded() && victims.stream().anyMatch(EvictionOrder::isWanted)) {
        // The next attempt may find the slot of another.
        var _ = evictFor(kind);
        return null;
      }
      for (Block victim : victims) {
        if (victim.isCached()) {
          of(victim.kind()).remove(victim);
          leave(victim);
        }
      }
      block = memory.allocate(length);
    }
    return block;
  }

  /** Evicts until blocks weigh so much less than they may; false when none can leave. */
  @GuardedBy("lock")
  private boolean evictUntilFits(Kind kind, int weight) {
    while (meta.bytes() + (kind == Kind.META ? weight : 0) > maxMetaWeight()) {
      if (!evicted(meta.evict())) {
        return false;
      }
    }
    while (weight() + weight > maxWeight) {
      if (!evictFor(kind)) {
        return false;
      }
    }
    return true;
  }

  /** Evicts one of the blocks that a new one may replace. */
  @GuardedBy("lock")
  private boolean evictFor(Kind kind) {
    if (preloaded.bytes() > maxPreloadedWeight() && evicted(preloaded.evict())) {
      return true;
    }
    return kind.isPreloaded()
        ? evicted(data.evictFromSmallQueue()) || evicted(preloaded.evict())
        : evicted(data.evict()) || evicted(preloaded.evict()) || evicted(meta.evict());
  }

  @GuardedBy("lock")
  private boolean evicted(@Nullable Block victim) {
    if (victim != null) {
      leave(victim);
    }
    return victim != null;
  }

  /** What leaves one of the orders leaves the cache. */
  @GuardedBy("lock")
  private void leave(Block block) {
    table.remove(block);
    if (block.leaveCache()) {
      memory.free(block);
    }
  }

  /**
   * Offers a block that was reserved, filled and verified to all; nobody changes its bytes from now
   * on.
   *
   * @return the block to use, with the caller's pin: this one, or the same that another thread has
   *     published a moment earlier
   */
  public Block publish(Block filled) {
    if (filled.isOutside()) {
      return filled;
    }
    lock.lock();
    try {
      Block first = table.findLocked(filled.cacheId(), filled.fileOffset());
      if (first != null && first.tryPin(filled.cacheId(), filled.fileOffset())) {
        memory.free(filled);
        return first;
      }
      filled.share();
      table.add(filled);
      of(filled.kind()).add(filled);
      return filled;
    } finally {
      lock.unlock();
    }
  }

  /** The last pin of a block that is not in the cache is gone. */
  void reclaim(Block block) {
    lock.lock();
    try {
      memory.free(block);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Something that a table makes of a block and that is costly to make, such as a dictionary ready
   * for use; the last {@value #MAX_DERIVED} in use are kept, beside the blocks. Who holds one that
   * has left may go on using it.
   *
   * @param type of all that this table keeps here
   */
  public <T> T derived(long cacheId, Class<T> type, Supplier<T> make) {
    return type.cast(derived.get(cacheId, make));
  }

  /** Forgets what {@link #derived} keeps for a table. */
  public void forgetDerived(long cacheId) {
    derived.forget(cacheId);
  }

  /**
   * Forgets a block, if it is here: its file is gone. Of most files few blocks are, and only those
   * take the lock. While others come and go it may miss one, which then leaves as one that nobody
   * uses.
   */
  public void remove(long cacheId, long offset) {
    Block block = table.find(cacheId, offset);
    if (block == null) {
      return;
    }
    lock.lock();
    try {
      if (block.isCached()) {
        of(block.kind()).remove(block);
        leave(block);
      }
    } finally {
      lock.unlock();
    }
    block.release();
  }

  @GuardedBy("lock")
  private EvictionOrder of(Kind kind) {
    return switch (kind) {
      case DATA -> data;
      case META -> meta;
      case PRELOADED_DATA, PRELOADED_META -> preloaded;
    };
  }

  /** The bound given at construction. */
  public long capacityBytes() {
    return capacityBytes;
  }

  /** Bytes that blocks take now, overhead included. */
  public long sizeBytes() {
    lock.lock();
    try {
      return weight();
    } finally {
      lock.unlock();
    }
  }

  /** Bytes of cached indexes and filters. */
  public long metaBytes() {
    lock.lock();
    try {
      return meta.bytes() + preloaded.preloadedMetaBytes();
    } finally {
      lock.unlock();
    }
  }

  /** Blocks with a slot that somebody reads now. Scans all of them. */
  public int blocksInUse() {
    int count = 0;
    boolean more = true;
    for (int chunk = 0; more; chunk++) {
      // One chunk at a time: nobody has to wait for a walk through all of them.
      lock.lock();
      try {
        more = chunk < memory.chunks();
        count += more ? memory.inUse(chunk) : 0;
      } finally {
        lock.unlock();
      }
    }
    return count;
  }

  /** Lookups that found their block. */
  public long hits() {
    return hits.sum();
  }

  /** Lookups that did not. */
  public long misses() {
    return misses.sum();
  }

  /** Blocks that were read past the cache, because it had no free slot or they were too large. */
  public long outside() {
    return outside.sum();
  }

  /** What a block counts. */
  static int weigh(Block block) {
    return block.slotBytes() + ENTRY_OVERHEAD_BYTES;
  }
}
