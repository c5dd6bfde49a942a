package io.silkkv.engine.sstable;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.cache.BlockCache.Kind;
import io.silkkv.engine.io.IoClass;
import java.util.ArrayList;
import java.util.List;

/** Samples keys at even distances through a table, from its index. Reads no data block. */
public final class IndexSamples {
  private IndexSamples() {}

  /**
   * Keys of {@code [start, end)}, in order, with about {@code stepBytes} of the file between two.
   * The top index, which is in memory, serves where it is fine enough. The keys need not exist.
   */
  public static List<Slice> of(
      SSTableReader table, Slice start, Slice end, long stepBytes, IoClass why) {
    if (table.footer().dataEnd() <= stepBytes * table.top().size()) {
      return table.partitionEnds().stream()
          .filter(key -> key.compareTo(start) >= 0 && key.compareTo(end) < 0)
          .toList();
    }
    List<Slice> marks = new ArrayList<>();
    IndexIterator index = new IndexIterator(table, new CachedBlocks(table, Kind.META, why));
    try {
      long next = 0;
      for (index.seek(start, Long.MAX_VALUE);
          index.valid() && index.key().compareTo(end) < 0;
          index.next()) {
        long offset = index.handle().offset();
        if (offset >= next) {
          marks.add(index.key().copy());
          next = offset + stepBytes;
        }
      }
      return marks;
    } finally {
      index.leave();
    }
  }
}
