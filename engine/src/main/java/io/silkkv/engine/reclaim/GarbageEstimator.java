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
 * Weighs the {@link Garbage} under tombstones and {@link ShrunkValues} against the cost of
 * compacting them into the next level. For tombstones it reads only index blocks, where a range
 * ends within a table. Used by one thread, which holds the version and the memtable.
 */
final class GarbageEstimator {
  /**
   * What a flush counts as at least: an idle engine needs 2,560 dead entries or 1 MiB of garbage.
   */
  private static final long MIN_FLUSH_COST = 10L << 20;

  /** Tables that one estimate samples. It holds a version, and so keeps obsolete files on disk. */
  private static final int MAX_SAMPLED = 8;

  private final Levels levels;
  private final Effort effort;
  private final ShrunkValues shrunk;
  private final Map<Long, TableFile> files = new HashMap<>();
  private int samplesWanted;

  GarbageEstimator(Version version, Effort effort) {
    this.levels = version.levels();
    this.effort = effort;
    this.shrunk = new ShrunkValues(version);
    for (int level = 0; level < Levels.COUNT; level++) {
      version.tables(level).forEach(file -> files.put(file.metadata().number(), file));
    }
  }

  /**
   * Numbers of the tables whose garbage pays for a compaction.
   *
   * @param samples what earlier estimates found under each table; this one updates it
   */
  Set<Long> worthCompacting(Map<Long, Garbage> samples) {
    samples.keySet().retainAll(files.keySet());
    Set<Long> numbers = new HashSet<>();
    for (int level = 0; level < Levels.LAST; level++) {
      for (TableMetadata table : levels.tables(level)) {
        long cost = cost(level, table.smallest(), table.largest());
        if (tombstonesPay(level, table, cost) || shrunkValuesPay(level, table, cost, samples)) {
          numbers.add(table.number());
        }
      }
    }
    return numbers;
  }

  /** Whether {@link #worthCompacting} has left no table for the next estimate to sample. */
  boolean isComplete() {
    return samplesWanted <= MAX_SAMPLED;
  }

  private boolean tombstonesPay(int level, TableMetadata table, long cost) {
    if (!table.hasDeletions()) {
      return false;
    }
    List<TableMetadata> overlapping = overlapping(level, table.smallest(), table.largest());
    // The mean entry is a generous guess. Under load, only a sample may speak for point tombstones.
    Garbage points =
        effort == Effort.BUSY
            ? Garbage.NONE
            : new Garbage(
                table.deletions(), table.deletions() * Levels.meanEntryBytes(overlapping));
    return effort.pays(points.plus(under(level, file(table).ranges())), cost);
  }

  private boolean shrunkValuesPay(
      int level, TableMetadata table, long cost, Map<Long, Garbage> samples) {
    if (!effort.pays(shrunk.atMost(level, file(table)), cost)) {
      return false;
    }
    if (!samples.containsKey(table.number()) && ++samplesWanted <= MAX_SAMPLED) {
      samples.put(table.number(), shrunk.under(level, file(table)));
    }
    return effort.pays(samples.getOrDefault(table.number(), Garbage.NONE), cost);
  }

  /** Whether the shrunk values of a memtable pay for its flush and the compaction after it. */
  boolean shrunkValuesPayFlush(MemTable memtable) {
    long cost = flushCost(memtable);
    long all = files.values().stream().mapToLong(file -> file.metadata().dataBytes()).sum();
    return effort.pays(new Garbage(0, all), cost) && effort.pays(shrunk.under(memtable), cost);
  }

  /** Whether the tombstones of a memtable pay for its flush and the compaction after it. */
  boolean tombstonesPayFlush(MemTable memtable) {
    long cost = flushCost(memtable);
    RangeDeletions ranges = memtable.ranges();
    Garbage garbage = under(0, ranges);
    try (InternalIterator entries = memtable.iterator()) {
      Slice deleted = null;
      for (entries.seekToFirst(); entries.valid() && !effort.pays(garbage, cost); entries.next()) {
        Slice key = entries.key();
        if (deleted != null && key.equals(deleted)) {
          garbage = garbage.plus(new Garbage(0, entries.value().length()));
        } else if (ranges.oldestAfter(key, entries.sequence()) > 0) {
          garbage = garbage.plus(new Garbage(1, entries.value().length()));
        } else if (entries.kind().isTombstone()) {
          deleted = key.copy();
          garbage = garbage.plus(new Garbage(1, Levels.meanEntryBytes(overlapping(0, key, key))));
        }
      }
      return effort.pays(garbage, cost);
    }
  }

  /** What range tombstones hide in the tables from a level down. */
  private Garbage under(int level, RangeDeletions ranges) {
    Garbage garbage = Garbage.NONE;
    for (RangeDeletion range : ShadowFilter.visible(ranges, LiveSequences.NONE).deletions()) {
      for (TableMetadata table : overlapping(level, range.start(), range.end())) {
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

  private long flushCost(MemTable memtable) {
    try (InternalIterator entries = memtable.iterator()) {
      return Math.max(MIN_FLUSH_COST, memtable.sizeBytes() + cost(entries, memtable.ranges()));
    }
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

  /** Bytes that a key range overlaps on a level, and on the next one where it overlaps any. */
  private long cost(int level, Slice from, Slice to) {
    long below = 0;
    for (int deeper = level + 1; deeper < Levels.COUNT && below == 0; deeper++) {
      below = Levels.bytes(levels.overlapping(deeper, from, to));
    }
    return Levels.bytes(levels.overlapping(level, from, to)) + below;
  }

  /** The tables that a key range overlaps, from a level down. */
  private List<TableMetadata> overlapping(int level, Slice from, Slice to) {
    List<TableMetadata> overlapping = new ArrayList<>();
    for (int each = level; each < Levels.COUNT; each++) {
      overlapping.addAll(levels.overlapping(each, from, to));
    }
    return overlapping;
  }

  private TableFile file(TableMetadata table) {
    return Objects.requireNonNull(files.get(table.number()));
  }
}
