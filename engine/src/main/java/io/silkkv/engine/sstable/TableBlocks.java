package io.silkkv.engine.sstable;

import io.silkkv.engine.cache.Block;
import io.silkkv.engine.cache.BlockCache;
import io.silkkv.engine.cache.BlockCache.Kind;
import io.silkkv.engine.io.IoClass;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The blocks of an open table: from the cache, or from the file and then in the cache. All of them
 * come with a pin, which the caller gives back. Filters and indexes of partitions are remembered
 * where they were last found, so that a lookup need not search the cache for them. What {@link
 * IoClass#WARM} asks for is preloaded, and counts as neither hit nor miss. Thread-safe.
 */
final class TableBlocks {
  private final BlockFile file;
  private final BlockCache cache;
  private final long cacheId;
  private final TopIndex top;
  private final boolean compresses;

  /** The filter of each partition, then the index of each; may have left the cache since. */
  private final AtomicReferenceArray<@Nullable Block> remembered;

  /**
   * @param compresses whether data and indexes are compressed, most of them at least
   */
  TableBlocks(BlockFile file, BlockCache cache, long cacheId, TopIndex top, boolean compresses) {
    this.file = file;
    this.cache = cache;
    this.cacheId = cacheId;
    this.top = top;
    this.compresses = compresses;
    this.remembered = new AtomicReferenceArray<>(2 * top.size());
  }

  /** The filter of a partition that has one; null when it is not in memory and must not be read. */
  @Nullable Block filter(int partition, BlockHandle handle, IoClass why, boolean memoryOnly) {
    return recall(partition, handle, why, memoryOnly);
  }

  /** The index of a partition; null when it is not in memory and must not be read. */
  @Nullable Block index(int partition, IoClass why, boolean memoryOnly) {
    return recall(top.size() + partition, top.get(partition).index(), why, memoryOnly);
  }

  private @Nullable Block recall(int at, BlockHandle handle, IoClass why, boolean memoryOnly) {
    Block last = remembered.getAcquire(at);
    if (last != null && why != IoClass.WARM && cache.getAgain(last, cacheId, handle.offset())) {
      return last;
    }
    Block found =
        memoryOnly ? cached(handle) : load(handle, Kind.META, why, compresses && at >= top.size());
    // Released after the contents were written: who sees the block sees them.
    remembered.setRelease(at, found);
    return found;
  }

  /** A block. */
  Block get(BlockHandle handle, Kind kind, IoClass why) {
    return load(handle, kind, why, compresses);
  }

  /** A block if it is in the cache. */
  @Nullable Block cached(BlockHandle handle) {
    return cache.peek(cacheId, handle.offset());
  }

  /** Whether a block is in the cache. That is no reader's use of it. */
  boolean has(BlockHandle handle) {
    Block block = cache.peekForPreload(cacheId, handle.offset());
    if (block != null) {
      block.release();
    }
    return block != null;
  }

  /** Forgets a block. */
  void remove(BlockHandle handle) {
    cache.remove(cacheId, handle.offset());
  }

  /** A block out of bytes that were read for more than one; it is in the cache from now on. */
  Block take(BlockHandle handle, Kind kind, byte[] bytes, int start, IoClass why) {
    byte code = file.check(bytes, start, handle);
    boolean raw = code == SSTableFormat.RAW;
    int length = raw ? handle.length() : file.rawLength(code, bytes, start, handle);
    Block block = cache.reserve(cacheId, handle.offset(), kind, length);
    boolean done = false;
    try {
      if (raw) {
        System.arraycopy(bytes, start, block.array(), block.offset(), length);
      } else {
        ByteBuffer target = ByteBuffer.wrap(block.array(), block.offset(), length);
        file.decompress(code, bytes, start, handle, target, why);
      }
      done = true;
    } finally {
      if (!done) {
        block.release();
      }
    }
    return cache.publish(block);
  }

  private Block load(BlockHandle handle, Kind kind, IoClass why, boolean compressed) {
    boolean preloaded = why == IoClass.WARM;
    Block block =
        preloaded
            ? cache.peekForPreload(cacheId, handle.offset())
            : cache.get(cacheId, handle.offset());
    if (block != null) {
      return block;
    }
    Kind kept = preloaded ? kind.preloaded() : kind;
    return compressed ? readCompressed(handle, kept, why) : readRaw(handle, kept, why);
  }

  private Block readCompressed(BlockHandle handle, Kind kind, IoClass why) {
    int length = handle.length() + SSTableFormat.TRAILER_BYTES;
    byte[] stored = ReadBuffers.take(length);
    try {
      file.read(handle.offset(), stored, 0, length, why);
      return take(handle, kind, stored, 0, why);
    } finally {
      ReadBuffers.give(stored);
    }
  }

  /** Reads a block that is probably not compressed to where it stays. */
  private Block readRaw(BlockHandle handle, Kind kind, IoClass why) {
    int length = handle.length() + SSTableFormat.TRAILER_BYTES;
    Block block = cache.reserve(cacheId, handle.offset(), kind, length);
    boolean done = false;
    try {
      file.read(handle.offset(), block.array(), block.offset(), length, why);
      if (file.check(block.array(), block.offset(), handle) != SSTableFormat.RAW) {
        return take(handle, kind, block.array(), block.offset(), why);
      }
      block.cut(handle.length());
      done = true;
    } finally {
      if (!done) {
        block.release();
      }
    }
    return cache.publish(block);
  }
}
