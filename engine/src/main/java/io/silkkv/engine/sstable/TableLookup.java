package io.silkkv.engine.sstable;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.LookupResult;
import io.silkkv.engine.base.ValueKind;
import io.silkkv.engine.cache.Block;
import io.silkkv.engine.cache.BlockCache.Kind;
import io.silkkv.engine.io.IoClass;
import org.jspecify.annotations.Nullable;

/**
 * Looks up keys of one table. Keeps the blocks that the last key took, so keys in order share them;
 * closing it gives them back. Not thread-safe.
 */
public final class TableLookup implements AutoCloseable {
  private static final int NONE = -1;

  private final SSTableReader table;
  private final TopIndex top;
  private final IoClass why;
  private final boolean memoryOnly;
  private @Nullable Block filter;
  private int filterAt = NONE;

  // Made when the filter lets a key pass: most lookups of absent keys end before.
  private @Nullable BlockIterator index;
  private int indexAt = NONE;
  private @Nullable BlockIterator data;
  private long dataAt = NONE;

  /**
   * @param memoryOnly whether to give up where a file would have to be read
   */
  TableLookup(SSTableReader table, IoClass why, boolean memoryOnly) {
    this.table = table;
    this.top = table.top();
    this.why = why;
    this.memoryOnly = memoryOnly;
  }

  /**
   * The newest entry of a key that is not newer than {@code sequence}; null when there is none;
   * {@link LookupResult#UNKNOWN} when only the file can tell and must not be read.
   */
  public @Nullable LookupResult find(Slice key, long sequence) {
    long stored = sequence - table.sequenceShift();
    int at = top.find(key, stored);
    if (at == top.size()) {
      return null;
    }
    TopIndex.Partition partition = top.get(at);
    if (partition.filter() != null) {
      Block bits = filter(at, partition.filter());
      if (bits == null) {
        return LookupResult.UNKNOWN;
      }
      if (!table.passes(bits, partition.filter(), BloomFilter.hash(key))) {
        return null;
      }
    }
    BlockIterator entries = index(at, partition);
    if (entries == null) {
      return LookupResult.UNKNOWN;
    }
    entries.seek(key, stored);
    if (!entries.valid()) {
      throw table.endsEarly(partition);
    }
    BlockIterator block = data(table.handleAt(entries));
    if (block == null) {
      return LookupResult.UNKNOWN;
    }
    block.seek(key, stored);
    if (!block.valid() || !block.keyEquals(key)) {
      return null;
    }
    Slice value =
        block.kind() == ValueKind.REFERENCE ? table.referenceAt(block) : block.valueCopy();
    return new LookupResult(block.kind(), block.sequence() + table.sequenceShift(), value);
  }

  private @Nullable Block filter(int at, BlockHandle handle) {
    if (filterAt != at) {
      leaveFilter();
      filter = table.blocks().filter(at, handle, why, memoryOnly);
      filterAt = filter == null ? NONE : at;
    }
    return filter;
  }

  private @Nullable BlockIterator index(int at, TopIndex.Partition partition) {
    BlockIterator entries = index == null ? new BlockIterator(table.name()) : index;
    index = entries;
    if (indexAt != at) {
      indexAt = NONE;
      Block block = table.blocks().index(at, why, memoryOnly);
      if (block == null) {
        return null;
      }
      entries.open(block, partition.index().offset());
      indexAt = at;
    }
    return entries;
  }

  private @Nullable BlockIterator data(BlockHandle handle) {
    BlockIterator entries = data == null ? new BlockIterator(table.name()) : data;
    data = entries;
    if (dataAt != handle.offset()) {
      dataAt = NONE;
      Block block =
          memoryOnly ? table.blocks().cached(handle) : table.blocks().get(handle, Kind.DATA, why);
      if (block == null) {
        return null;
      }
      entries.open(block, handle.offset());
      dataAt = handle.offset();
    }
    return entries;
  }

  private void leaveFilter() {
    Block left = filter;
    if (left != null) {
      filter = null;
      filterAt = NONE;
      left.release();
    }
  }

  @Override
  public void close() {
    leaveFilter();
    if (index != null) {
      index.leave();
      indexAt = NONE;
    }
    if (data != null) {
      data.leave();
      dataAt = NONE;
    }
  }
}
