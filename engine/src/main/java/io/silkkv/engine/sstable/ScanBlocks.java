package io.silkkv.engine.sstable;

import io.silkkv.engine.cache.Block;
import io.silkkv.engine.cache.BlockCache.Kind;
import io.silkkv.engine.io.IoClass;

/**
 * Data blocks for a cursor. A miss reads ahead, because a request costs a cloud volume more than
 * its bytes: 16 KiB, which hold a short scan, then twice as much each time, up to 256 KiB. Beyond
 * {@value #CACHED_BYTES} bytes in order it puts nothing into the cache any more: whoever reads that
 * much hardly comes back for it, and others would lose what they come back for. What is in the
 * cache is taken from there all the same. A cursor that goes back reads single blocks. Background
 * work caches none.
 */
final class ScanBlocks implements BlockSource {

  private static final int FIRST_WINDOW_BYTES = 16 << 10;
  private static final long CACHED_BYTES = 256 << 10;

  private final SSTableReader table;
  private final IoClass why;
  private final ReadAheadBlocks ahead;

  /** Where the block after the last one begins. */
  private long next = -1;

  /** Bytes of the blocks in order since the last jump. */
  private long bytes;

  ScanBlocks(SSTableReader table, IoClass why) {
    this.table = table;
    this.why = why;
    this.ahead = table.readAhead(why, FIRST_WINDOW_BYTES);
  }

  @Override
  public void load(BlockHandle handle, BlockIterator target) {
    if (handle.offset() != next) {

      bytes = 0;
      ahead.restart();
    }
    boolean single =
        handle.offset() < next || (bytes == 0 && handle.length() >= FIRST_WINDOW_BYTES);
    if (single && !why.isThrottled()) {
      target.open(table.blocks().get(handle, Kind.DATA, why), handle.offset());
    } else {
      loadAhead(handle, target);
    }
    next = handle.end();

    bytes += handle.length();
  }

  private void loadAhead(BlockHandle handle, BlockIterator target) {
    Block cached = table.blocks().cached(handle);
    if (cached != null) {
      target.open(cached, handle.offset());
    } else if (bytes < CACHED_BYTES && !why.isThrottled()) {
      target.open(ahead.keep(handle, table.blocks()), handle.offset());
    } else {
      ahead.load(handle, target);
    }
  }
}
