package io.silkkv.engine.sstable;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.cache.Block;
import io.silkkv.engine.cache.BlockCache.Kind;
import io.silkkv.engine.io.IoClass;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The part of one blob file that a {@link BlobReadAhead} holds. It reads ahead from the second
 * value of a run of nearby values, in the direction of the run. Reads grow with the bytes that the
 * run has used, so short scans and files that are mostly garbage waste little. Not thread-safe.
 */
final class BlobWindow {
  /** Reading over this much garbage costs about as much as another request. */
  private static final int LARGEST_GAP = 32 << 10;

  private static final int FIRST_VALUES = 4;

  private final BlockFile file;
  private final long dataEnd;
  private final IoClass why;
  private int limitBytes;

  private byte[] bytes = {};
  private long offset;
  private int length;

  private @Nullable BlockHandle previous;
  private long runBytes;

  BlobWindow(BlockFile file, long dataEnd, IoClass why) {
    this.file = file;
    this.dataEnd = dataEnd;
    this.why = why;
  }

  /** Holds at most this many bytes from now on. */
  void limit(int share) {
    limitBytes = Math.min(share, ReadAheadBlocks.WINDOW_BYTES);
    if (bytes.length > limitBytes) {
      bytes = new byte[0];
      length = 0;
    }
  }

  /** Moves to a block. False when reading ahead does not pay, and the caller must read it alone. */
  boolean moveTo(BlockHandle block) {
    BlockHandle last = previous;
    previous = block;
    long size = block.end() - block.offset();
    if (block.offset() >= offset && block.end() <= offset + length) {
      runBytes += size;
      return true;
    }
    if (last == null || gap(last, block) > LARGEST_GAP || 2 * size > limitBytes) {
      runBytes = size;
      return false;
    }
    long wanted = Math.min(limitBytes, Math.max(FIRST_VALUES * size, 2 * runBytes));
    runBytes += size;
    if (block.offset() >= last.offset()) {
      fill(block.offset(), Math.min(dataEnd, block.offset() + wanted));
    } else {
      fill(Math.max(0, block.end() - wanted), block.end());
    }
    return true;
  }

  /**
   * The checked and decompressed contents of the block that it moved to, for the caller to keep.
   */
  Slice contents(BlockHandle block) {
    byte[] stored =
        Arrays.copyOfRange(bytes, (int) (block.offset() - offset), (int) (block.end() - offset));
    return file.contents(stored, block, why);
  }

  /** The block that it moved to, with a pin. The block is in the cache from now on. */
  Block keep(BlockHandle block, TableBlocks blocks) {
    return blocks.take(block, Kind.DATA, bytes, (int) (block.offset() - offset), why);
  }

  private static long gap(BlockHandle one, BlockHandle other) {
    return Math.max(other.offset() - one.end(), one.offset() - other.end());
  }

  private void fill(long from, long to) {
    int count = (int) (to - from);
    // A read that fails leaves the window empty.
    length = 0;
    if (bytes.length < count) {
      bytes = new byte[count];
    }
    file.read(from, bytes, 0, count, why);
    offset = from;
    length = count;
  }
}
