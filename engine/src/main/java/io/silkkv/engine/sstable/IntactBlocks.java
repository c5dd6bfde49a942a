package io.silkkv.engine.sstable;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.ValueKind;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.iterator.InternalIterator;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The data blocks of a damaged table that can still be read. They are read one by one, because a
 * read-ahead would also fail for the neighbours of a bad sector. Immutable.
 */
public final class IntactBlocks {
  private final SSTableReader table;
  private final IoClass why;
  private final List<IntactBlock> blocks = new ArrayList<>();
  private final List<Gap> gaps = new ArrayList<>();

  private record IntactBlock(BlockHandle handle, Slice lastKey) {}

  /**
   * The keys whose newest entry in the table may be unreadable.
   *
   * @param after exclusive; null from the table's first key on
   * @param upTo inclusive
   */
  public record Gap(@Nullable Slice after, Slice upTo) {}

  /** Reads the whole table, which the caller keeps open. */
  public IntactBlocks(SSTableReader table, IoClass why) {
    this.table = table;
    this.why = why;
    for (int at = 0; at < table.top().size(); at++) {
      TopIndex.Partition partition = table.top().get(at);
      try {
        BlockIterator index = read(partition.index());
        for (index.seekToFirst(); index.valid(); index.next()) {
          check(table.handleAt(index), index.key());
        }
      } catch (CorruptionException e) {
        addGap(partition.lastKey());
      }
    }
  }

  private void check(BlockHandle handle, Slice indexKey) {
    try {
      BlockIterator data = read(handle);
      data.seekToLast();
      blocks.add(new IntactBlock(handle, data.key().copy()));
    } catch (CorruptionException e) {
      addGap(indexKey.copy());
    }
  }

  private void addGap(Slice upTo) {
    Slice after = blocks.isEmpty() ? null : blocks.getLast().lastKey();
    if (!gaps.isEmpty() && Objects.equals(gaps.getLast().after(), after)) {
      gaps.remove(gaps.size() - 1);
    }
    gaps.add(new Gap(after, upTo));
  }

  private BlockIterator read(BlockHandle handle) {
    BlockIterator entries = new BlockIterator(table.name());
    entries.open(table.uncachedBlock(handle, why), handle.offset());
    return entries;
  }

  /** In key order. */
  public List<Gap> gaps() {
    return List.copyOf(gaps);
  }

  /** An iterator over the readable entries. It only moves forward. */
  public InternalIterator iterator() {
    return new Forward();
  }

  private final class Forward implements InternalIterator {
    private BlockIterator data = new BlockIterator(table.name());
    private int nextBlock;

    @Override
    public void seek(Slice userKey, long sequence) {
      data.leave();
      nextBlock = 0;
      while (nextBlock < blocks.size() && blocks.get(nextBlock).lastKey().compareTo(userKey) < 0) {
        nextBlock++;
      }
      while (!data.valid() && loadNext()) {
        data.seek(userKey, sequence - table.sequenceShift());
      }
    }

    @Override
    public void next() {
      data.next();
      if (!data.valid() && loadNext()) {
        data.seekToFirst();
      }
    }

    private boolean loadNext() {
      if (nextBlock == blocks.size()) {
        return false;
      }
      data = read(blocks.get(nextBlock++).handle());
      return true;
    }

    @Override
    public void seekToFirst() {
      seek(Slice.EMPTY, Long.MAX_VALUE);
    }

    @Override
    public void seekToLast() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void seekForPrev(Slice userKey, long sequence) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void prev() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean valid() {
      return data.valid();
    }

    @Override
    public Slice key() {
      return data.key();
    }

    @Override
    public long sequence() {
      return data.sequence() + table.sequenceShift();
    }

    @Override
    public ValueKind kind() {
      return data.kind();
    }

    @Override
    public Slice value() {
      return data.kind() == ValueKind.REFERENCE ? table.referenceAt(data) : data.value();
    }

    @Override
    public void close() {
      data.leave();
    }
  }
}
