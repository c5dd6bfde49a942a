package io.silkkv.engine.cache;

import io.silkkv.engine.cache.BlockCache.Kind;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a block, in a slot of the cache's memory or, where that had no free slot, in an
 * array of its own. Counted: the cache holds one pin while it knows the block, and each reader one
 * from {@link BlockCache#get} or {@link BlockCache#reserve} until {@link #release}. When the last
 * pin is gone the slot gets other contents, and <b>so does this object</b>, which stays with its
 * slot for ever: nobody may read it without a pin. Thread-safe; only the thread that reserved it
 * writes to it, and only before it is published.
 */
public final class Block {
  /** Uses beyond this many do not make it stay longer. */
  static final int MAX_USES = 3;

  /** The pins of a block that nobody but who reserved it knows. */
  private static final int PRIVATE = -1;

  private static final VarHandle PINS;

  static {
    try {
      PINS = MethodHandles.lookup().findVarHandle(Block.class, "pins", int.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /** Null for an array of its own, which the cache does not keep. */
  private final @Nullable BlockCache cache;

  private final byte[] array;
  private final int slotNumber;

  // Which block it is now. Written while nobody else has a pin, and before the pins are.
  private int offset;
  private int slotBytes;
  private long cacheId;
  private long fileOffset;
  private Kind kind = Kind.DATA;
  private int length;

  /** Nobody's at 0: then the slot is free. {@link #PRIVATE} until it is published. */
  private volatile int pins;

  /** Whether one of the pins is the cache's. */
  private volatile boolean cached;

  /** Up to {@link #MAX_USES}. Several threads count without care: some may get lost. */
  private int uses;

  /** Whether a reader has used it. Written without care, like the uses. */
  private boolean read;

  /** Which queue of its {@link EvictionOrder} it waits in; under the lock of the cache. */
  private boolean inMainQueue;

  /**
   * @param cache whose memory it lies in; null for an array of its own
   * @param array that it lies in
   * @param slotNumber by which the memory knows its slot
   */
  Block(@Nullable BlockCache cache, byte[] array, int slotNumber) {
    this.cache = cache;
    this.array = array;
    this.slotNumber = slotNumber;
  }

  /** A block with an array of its own, with a pin for the caller. */
  static Block outside(int length) {
    Block block = new Block(null, new byte[length], -1);
    block.place(0, length);
    block.assign(0, 0, Kind.DATA, length);
    return block;
  }

  /** Holds the contents, and others beside them. */
  public byte[] array() {
    return array;
  }

  /** Index of their first byte in {@link #array}. */
  public int offset() {
    return offset;
  }

  /** Bytes of the contents. */
  public int length() {
    return length;
  }

  /** Leaves only the first bytes as contents. By who reserved the block, before it publishes it. */
  public void cut(int newLength) {
    if (newLength < 0 || newLength > length) {
      throw new IllegalArgumentException("a block of " + length + " bytes cut to " + newLength);
    }
    length = newLength;
  }

  /** Gives a pin back. Once for each; the contents must not be used afterwards. */
  public void release() {
    int left = (int) PINS.getAndAdd(this, -1) - 1;
    if (left == 0 || left == PRIVATE - 1) {
      if (cache != null) {
        cache.reclaim(this);
      }
    } else if (left < 0) {
      throw new IllegalStateException("a block is released more often than pinned");
    }
  }

  /** Where the slot is. By the memory, while nobody has a pin. */
  void place(int newOffset, int bytes) {
    offset = newOffset;
    slotBytes = bytes;
  }

  /** Makes it another block, known to the caller only. While nobody has a pin. */
  void assign(long newCacheId, long newFileOffset, Kind newKind, int newLength) {
    cacheId = newCacheId;
    fileOffset = newFileOffset;
    kind = newKind;
    length = newLength;
    uses = 0;
    read = !newKind.isPreloaded();
    pins = PRIVATE;
  }

  /** The slot is free: who remembers the block does not get it any more. */
  void vacate() {
    pins = 0;
  }

  /** From now on others find it: a pin for the cache, and the caller's. */
  void share() {
    cached = true;
    pins = 2;
  }

  /**
   * The cache gives its pin back.
   *
   * @return whether it was the last one
   */
  boolean leaveCache() {
    cached = false;
    return (int) PINS.getAndAdd(this, -1) == 1;
  }

  /** Whether it is that block; only a pin makes the answer last. */
  boolean is(long wantedCacheId, long wantedFileOffset) {
    return fileOffset == wantedFileOffset && cacheId == wantedCacheId;
  }

  /** Takes a pin if it is that block, and published. */
  boolean tryPin(long wantedCacheId, long wantedFileOffset) {
    if (!is(wantedCacheId, wantedFileOffset)) {
      return false;
    }
    int seen = pins;
    while (seen > 0) {
      if (PINS.compareAndSet(this, seen, seen + 1)) {
        // Between the first check and the pin it may have become another one.
        if (is(wantedCacheId, wantedFileOffset)) {
          return true;
        }
        release();
        return false;
      }
      seen = pins;
    }
    return false;
  }

  long cacheId() {
    return cacheId;
  }

  long fileOffset() {
    return fileOffset;
  }

  Kind kind() {
    return kind;
  }

  /** Whether it has an array of its own, which the cache does not keep. */
  boolean isOutside() {
    return cache == null;
  }

  /** Size of its slot. */
  int slotBytes() {
    return slotBytes;
  }

  /** By which the memory knows its slot. */
  int slotNumber() {
    return slotNumber;
  }

  /** Whether the cache knows it. */
  boolean isCached() {
    return cached;
  }

  /** Whether a reader holds a pin, or held one just now. */
  boolean isInUse() {
    int now = pins;
    return now == PRIVATE || now > (cached ? 1 : 0);
  }

  /** Counts a reader's use. */
  void used() {
    if (!read) {
      read = true;
    }
    expected();
  }

  /** Whether it was preloaded, and a reader has used it since. */
  boolean isAdopted() {
    return read && kind.isPreloaded();
  }

  /** It is a block like those that readers have loaded. Under the lock, while in no queue. */
  void adopt() {
    kind = kind == Kind.PRELOADED_META ? Kind.META : Kind.DATA;
  }

  /** Counts a use that is no reader's. */
  void expected() {
    int known = uses;
    // Most blocks in use are there: then no processor has to fetch the line for writing.
    if (known < MAX_USES) {
      uses = known + 1;
    }
  }

  int uses() {
    return uses;
  }

  void setUses(int count) {
    uses = count;
  }

  boolean isInMainQueue() {
    return inMainQueue;
  }

  void setInMainQueue(boolean value) {
    inMainQueue = value;
  }
}
