package io.silkkv.engine.read;

import io.silkkv.engine.api.RangeEstimate;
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
import java.util.function.ToLongFunction;

/**
 * Estimates how the bytes of a key range are spread, from indexes and memtables. Tables count only
 * with their part in the range, because both halves of a split keep all of them for a while. Used
 * by one thread, which holds the state.
 */
final class RangeSizeEstimator {
  /** Marks that are gathered for each key that is asked for. */
  private static final int MARKS_PER_KEY = 8;

  /** The share of a table in the range, which begins at {@code start} there. */
  private record Part(TableFile table, Slice start, double share, long bytes) {}

  /** What counts of a memtable. */
  private record Buffered(MemTable memtable, long entries, long keys, long bytes) {}

  /** A key, and the bytes around it that it stands for. */
  private record Mark(Slice key, double bytes) {}

  private final Slice start;
  private final Slice end;
  private final IoClass why;
  private final ToLongFunction<TableMetadata> size;
  private final List<Buffered> memtables = new ArrayList<>();
  private final List<Part> parts = new ArrayList<>();

  private RangeSizeEstimator(
      ReadState state, Slice start, Slice end, IoClass why, ToLongFunction<TableMetadata> size) {
    this.start = start;
    this.end = end;
    this.why = why;
    this.size = size;
    state.ingested().forEach(this::add);
    for (int level = 0; level < Levels.COUNT; level++) {
      state.version().tables(level).forEach(this::add);
    }
  }

  /** Of the space that a whole shard takes. Its memtables count in full. */
  static RangeSizeEstimator ofStorage(ReadState state, Slice start, Slice end) {
    var estimator =
        new RangeSizeEstimator(state, start, end, IoClass.SCRUB, TableMetadata::dataBytes);
    for (MemTable each : state.memtables()) {
      if (each.entryCount() > 0) {
        estimator.memtables.add(
            new Buffered(each, each.entryCount(), each.entryCount(), each.sizeBytes()));
      }
    }
    return estimator;
  }

  /** Of the keys and values that a client would read. It walks the range in the memtables. */
  static RangeSizeEstimator ofContent(ReadState state, Slice start, Slice end) {
    var estimator =
        new RangeSizeEstimator(
            state,
            start,
            end,
            IoClass.CLIENT_READ,
            table -> table.rawBytes() > 0 ? table.rawBytes() : table.dataBytes());
    state.memtables().forEach(estimator::add);
    return estimator;
  }

  private void add(TableFile table) {
    Slice from = Collections.max(List.of(start, table.metadata().smallest()));
    if (table.metadata().entries() > 0 && from.compareTo(end) < 0) {
      double share = table.reader().shareOf(from, end, why);
      if (share > 0) {
        parts.add(
            new Part(table, from, share, Math.round(share * size.applyAsLong(table.metadata()))));
      }
    }
  }

  /** Only the newest entry of a key counts. */
  private void add(MemTable memtable) {
    long seen = 0;
    long keys = 0;
    long bytes = 0;
    Slice last = null;
    try (InternalIterator entries = memtable.iterator()) {
      for (entries.seek(start, Long.MAX_VALUE);
          entries.valid() && entries.key().compareTo(end) < 0;
          entries.next()) {
        seen++;
        if (last == null || !entries.key().equals(last)) {
          last = entries.key().copy();
          if (!entries.kind().isTombstone()) {
            keys++;
            bytes += (long) last.length() + entries.value().length();
          }
        }
      }
    }
    if (keys > 0) {
      memtables.add(new Buffered(memtable, seen, keys, bytes));
    }
  }

  long bytes() {
    return parts.stream().mapToLong(Part::bytes).sum()
        + memtables.stream().mapToLong(Buffered::bytes).sum();
  }

  /**
   * A table's tombstones are no keys. What they hide still counts: it may lie outside the range.
   */
  RangeEstimate content(int cuts) {
    double keys = memtables.stream().mapToLong(Buffered::keys).sum();
    for (Part part : parts) {
      TableMetadata table = part.table.metadata();
      keys += part.share * (table.entries() - table.deletions());
    }
    return new RangeEstimate(
        Math.max(0, Math.round(keys)), bytes(), cuts == 0 ? List.of() : keys(cuts));
  }

  /** Keys that cut the range into {@code count + 1} parts of equal size; none if it is empty. */
  List<Slice> keys(int count) {
    long step = Math.max(1, bytes() / ((long) count * MARKS_PER_KEY));
    List<Mark> marks = new ArrayList<>();
    for (Part part : parts) {
      TableMetadata table = part.table.metadata();
      long fileStep = Math.round((double) step * table.fileBytes() / size.applyAsLong(table));
      List<Slice> keys = IndexSamples.of(part.table.reader(), part.start, end, fileStep, why);
      spread(keys.isEmpty() ? List.of(part.start) : keys, part.bytes, marks);
    }
    memtables.forEach(memtable -> spread(marks(memtable, step), memtable.bytes, marks));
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
  private List<Slice> marks(Buffered part, long stepBytes) {
    long every = Math.max(1, part.entries / (part.bytes / stepBytes + 1));
    List<Slice> keys = new ArrayList<>();
    try (InternalIterator entries = part.memtable.iterator()) {
      long seen = 0;
      for (entries.seek(start, Long.MAX_VALUE);
          entries.valid() && entries.key().compareTo(end) < 0;
          entries.next()) {
        if (seen++ % every == 0) {
          keys.add(entries.key().copy());
        }
      }
    }
    return keys;
  }
}
