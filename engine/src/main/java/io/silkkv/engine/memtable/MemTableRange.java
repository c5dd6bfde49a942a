package io.silkkv.engine.memtable;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.UnflushedChanges;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.range.RangeDeletion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The entries of {@code [start, end)} in a memtable that nobody writes to meanwhile. */
public record MemTableRange(MemTable source, Slice start, Slice end) implements UnflushedChanges {
  @Override
  public long bytes() {
    return source.sizeBytes() + source.rangeBytes();
  }

  /** Adds disjoint ranges to an empty memtable. Their entries keep their sequences. */
  public static void copy(List<MemTableRange> parts, MemTable target) {
    List<RangeDeletion> deletions = new ArrayList<>();
    for (MemTableRange part : parts) {
      part.source.ranges().within(part.start, part.end).deletions().forEach(deletions::add);
    }
    if (!deletions.isEmpty()) {
      target.expectRange();
    }
    parts.forEach(part -> part.copyPoints(target));
    if (!deletions.isEmpty()) {
      deletions.sort(Comparator.comparingLong(RangeDeletion::sequence));
      target.addRanges(deletions);
    }
  }

  private void copyPoints(MemTable target) {
    try (InternalIterator entries = source.iterator()) {
      entries.seek(start, Long.MAX_VALUE);
      for (; entries.valid() && entries.key().compareTo(end) < 0; entries.next()) {
        target.add(entries.kind(), entries.key(), entries.sequence(), entries.value());
      }
    }
  }
}
