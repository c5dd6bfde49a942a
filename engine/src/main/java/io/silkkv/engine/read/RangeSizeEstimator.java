package io.silkkv.engine.read;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.memtable.MemTable;
import io.silkkv.engine.sstable.IndexSamples;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.TableMetadata;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Estimates how the bytes of a key range are spread, from indexes and memtables. Tables count only
 * with their part in the range, because both halves of a split keep all of them for a while.
 * Memtables count in full. Used by one thread, which holds the state.
 */
final class RangeSizeEstimator {
  private static final IoClass WHY = IoClass.SCRUB;

  /** Marks that are gathered for each key that is asked for. */
  private static final int MARKS_PER_KEY = 8;

  /** The share of a table in the range, which begins at {@code start} there. */
  private record Part(TableFile table, Slice start, long bytes) {}

  /** A key, and the bytes around it that it stands for. */
  private record Mark(Slice key, double bytes) {}

  private final Slice start;
  private final Slice end;
  private final List<MemTable> memtables;
  private final List<Part> parts = new ArrayList<>();

  RangeSizeEstimator(ReadState state, Slice start, Slice end) {
    this.start = start;
    this.end = end;
    this.memtables = state.memtables().stream().filter(each -> each.entryCount() > 0).toList();
    state.ingested().forEach(this::add);
    for (int level = 0; level < Levels.COUNT; level++) {
      state.version().tables(level).forEach(this::add);
    }
  }

  private void add(TableFile table) {
    Slice from = Collections.max(List.of(start, table.metadata().smallest()));
    if (table.metadata().entries() > 0 && from.compareTo(end) < 0) {
      double share = table.reader().shareOf(from, end, WHY);
      if (share > 0) {
        parts.add(new Part(table, from, Math.round(share * table.metadata().dataBytes())));
      }
    }
  }

  long bytes() {
    return parts.stream().mapToLong(Part::bytes).sum()
        + memtables.stream().mapToLong(MemTable::sizeBytes).sum();
  }

  /** Keys that cut the range into {@code count + 1} parts of equal size; none if it is empty. */
  List<Slice> keys(int count) {
    long step = Math.max(1, bytes() / ((long) count * MARKS_PER_KEY));
    List<Mark> marks = new ArrayList<>();
    for (Part part : parts) {
      TableMetadata table = part.table.metadata();
      long fileStep = Math.round((double) step * table.fileBytes() / table.dataBytes());
      List<Slice> keys = IndexSamples.of(part.table.reader(), part.start, end, fileStep, WHY);
      spread(keys.isEmpty() ? List.of(part.start) : keys, part.bytes, marks);
    }
    memtables.forEach(memtable -> spread(marks(memtable, step), memtable.sizeBytes(), marks));
    marks.sort(Comparator.comparing(Mark::key));
    double between = marks.stream().mapToDouble(Mark::bytes).sum() / (count + 1);
    List<Slice> keys = new ArrayList<>();
    double passed = 0;
    for (Mark mark : marks) {
      passed += mark.bytes;
      while (keys.size() < count && passed > between * (keys.size() + 1)) {
        keys.add(mark.key);
      }
    }
    return keys;
  }

  private static void spread(List<Slice> keys, long bytes, List<Mark> marks) {
    keys.forEach(key -> marks.add(new Mark(key, (double) bytes / keys.size())));
  }

  /** Takes all entries to be equally large, so that no value is copied. */
  private List<Slice> marks(MemTable memtable, long stepBytes) {
    long every = Math.max(1, memtable.entryCount() / (memtable.sizeBytes() / stepBytes + 1));
    List<Slice> keys = new ArrayList<>();
    try (InternalIterator entries = memtable.iterator()) {
      long seen = 0;
      for (entries.seek(start, Long.MAX_VALUE); entries.valid(); entries.next()) {
        if (seen++ % every == 0 && entries.key().compareTo(end) < 0) {
          keys.add(entries.key().copy());
        }
      }
    }
    return keys;
  }
}
