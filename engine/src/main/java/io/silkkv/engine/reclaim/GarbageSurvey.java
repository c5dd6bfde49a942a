package io.silkkv.engine.reclaim;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.memtable.MemTable;
import io.silkkv.engine.range.RangeDeletion;
import io.silkkv.engine.range.RangeDeletions;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveSequences;
import io.silkkv.engine.version.ShadowFilter;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.version.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Weighs the {@link Garbage} of tombstones against the cost of moving them one level down. Reads
 * index blocks where a range tombstone ends within a table, and no data. Used by one thread, which
 * holds the version and the memtable.
 */
final class GarbageSurvey {
  /** What a flush counts as at least: it takes 2,560 dead entries or 1 MiB of garbage. */
  private static final long LEAST_FLUSH_COST = 10L << 20;

  private final Levels levels;
  private final Map<Long, TableFile> files = new HashMap<>();

  GarbageSurvey(Version version) {
    this.levels = version.levels();
    for (int level = 0; level < Levels.COUNT; level++) {
      version.tables(level).forEach(file -> files.put(file.metadata().number(), file));
    }
  }

  /** Numbers of the tables whose tombstones pay for a compaction. */
  Set<Long> worthCompacting() {
    Set<Long> numbers = new HashSet<>();
    for (int level = 0; level < Levels.LAST; level++) {
      for (TableMetadata table : levels.tables(level)) {
        if (table.hasDeletions() && isWorthCompacting(level, table)) {
          numbers.add(table.number());
        }
      }
    }
    return numbers;
  }

  private boolean isWorthCompacting(int level, TableMetadata table) {
    List<TableMetadata> met = met(level, table.smallest(), table.largest());
    Garbage points = new Garbage(table.deletions(), table.deletions() * entryBytes(met));
    return points
        .plus(under(level, file(table).ranges()))
        .paysFor(cost(level, table.smallest(), table.largest()));
  }

  /** Whether the tombstones of a memtable pay for its flush and the compaction after it. */
  boolean isWorthFlushing(MemTable memtable) {
    RangeDeletions ranges = memtable.ranges();
    Garbage garbage = under(0, ranges);
    try (InternalIterator entries = memtable.iterator()) {
      long cost = Math.max(LEAST_FLUSH_COST, memtable.sizeBytes() + cost(entries, ranges));
      Slice deleted = null;
      for (entries.seekToFirst(); entries.valid() && !garbage.paysFor(cost); entries.next()) {
        Slice key = entries.key();
        if (deleted != null && key.equals(deleted)) {
          garbage = garbage.plus(new Garbage(0, entries.value().length()));
        } else if (ranges.oldestAfter(key, entries.sequence()) > 0) {
          garbage = garbage.plus(new Garbage(1, entries.value().length()));
        } else if (entries.kind().isTombstone()) {
          deleted = key.copy();
          garbage = garbage.plus(new Garbage(1, entryBytes(met(0, key, key))));
        }
      }
      return garbage.paysFor(cost);
    }
  }

  /** What range tombstones hide in the tables from a level down. */
  private Garbage under(int level, RangeDeletions ranges) {
    Garbage garbage = Garbage.NONE;
    for (RangeDeletion range : ShadowFilter.visible(ranges, LiveSequences.NONE).deletions()) {
      for (TableMetadata table : met(level, range.start(), range.end())) {
        double share = table.smallestSequence() < range.sequence() ? share(table, range) : 0;
        garbage = garbage.plus(new Garbage(share * table.entries(), share * table.dataBytes()));
      }
    }
    return garbage;
  }

  private double share(TableMetadata table, RangeDeletion range) {
    try {
      return file(table).reader().shareOf(range.start(), range.end(), IoClass.SCRUB);
    } catch (CorruptionException e) {
      // No compaction could free it. Reads and the scrub report the damage.
      return 0;
    }
  }

  /** Mean size of an entry, weighted by bytes: many small keys must not hide a few large values. */
  private static double entryBytes(List<TableMetadata> tables) {
    double sum = 0;
    long bytes = 0;
    for (TableMetadata table : tables) {
      sum += (double) table.dataBytes() * table.dataBytes() / Math.max(1, table.entries());
      bytes += table.dataBytes();
    }
    return sum / Math.max(1, bytes);
  }

  /** The cost for the key range of a memtable, which is not empty. */
  private long cost(InternalIterator entries, RangeDeletions ranges) {
    List<Slice> ends = new ArrayList<>();
    entries.seekToFirst();
    if (entries.valid()) {
      ends.add(entries.key().copy());
      entries.seekToLast();
      ends.add(entries.key().copy());
    }
    if (!ranges.isEmpty()) {
      ends.addAll(List.of(ranges.start(), ranges.end()));
    }
    return cost(0, Collections.min(ends), Collections.max(ends));
  }

  /** Bytes that a key range meets on a level, and on the next one where it meets any. */
  private long cost(int level, Slice from, Slice to) {
    long below = 0;
    for (int deeper = level + 1; deeper < Levels.COUNT && below == 0; deeper++) {
      below = Levels.bytes(levels.overlapping(deeper, from, to));
    }
    return Levels.bytes(levels.overlapping(level, from, to)) + below;
  }

  /** The tables that a key range meets, from a level down. */
  private List<TableMetadata> met(int level, Slice from, Slice to) {
    List<TableMetadata> met = new ArrayList<>();
    for (int each = level; each < Levels.COUNT; each++) {
      met.addAll(levels.overlapping(each, from, to));
    }
    return met;
  }

  private TableFile file(TableMetadata table) {
    return Objects.requireNonNull(files.get(table.number()));
  }
}
