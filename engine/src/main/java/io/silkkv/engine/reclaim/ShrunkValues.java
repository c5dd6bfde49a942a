package io.silkkv.engine.reclaim;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.LookupResult;
import io.silkkv.engine.base.ValueKind;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.memtable.MemTable;
import io.silkkv.engine.sstable.BlobReference;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the space of values that much smaller ones have replaced. The sizes of levels do not
 * show that garbage, and metadata cannot tell it from new small keys among large values. So this
 * looks up a sample of keys in the older tables. It reads no blob file.
 *
 * <p>Used by one thread, which holds the version and the memtable.
 */
final class ShrunkValues {
  /** An entry has shrunk if the one before was more than this many times as large. */
  private static final int FACTOR = 2;

  private static final int SAMPLED_KEYS = 256;

  /** Index partitions whose data is read for the sample of a table. */
  private static final int SAMPLED_PARTITIONS = 4;

  private final Version version;

  ShrunkValues(Version version) {
    this.version = version;
  }

  /** The older tables whose entries are much larger than those of a table. Reads nothing. */
  Garbage atMost(int level, TableFile file) {
    TableMetadata table = file.metadata();
    long bytes =
        older(level, file, table.smallest(), table.largest()).stream()
            .filter(older -> largeEntryBytes(older) > FACTOR * meanEntryBytes(file))
            .mapToLong(older -> older.metadata().dataBytes())
            .sum();
    return new Garbage(0, bytes);
  }

  /** What the entries of a table hide. */
  Garbage under(int level, TableFile file) {
    List<Slice> ends = file.reader().partitionEnds();
    int read = Math.min(SAMPLED_PARTITIONS, ends.size());
    long count = file.metadata().entries();
    var sample = new Sample(count * read / Math.max(1, ends.size()));
    try (InternalIterator entries = file.iterator(IoClass.SCRUB, false)) {
      for (int i = 0; i < read; i++) {
        int at = (2 * i + 1) * ends.size() / (2 * read);
        entries.seek(at == 0 ? file.metadata().smallest() : ends.get(at - 1), Long.MAX_VALUE);
        for (; entries.valid() && entries.key().compareTo(ends.get(at)) <= 0; entries.next()) {
          sample.offer(entries, level, file);
        }
      }
    } catch (CorruptionException e) {
      // No compaction could free it. Reads and the scrub report the damage.
      return Garbage.NONE;
    }
    return sample.scaledTo(count);
  }

  /** What the entries of a memtable hide in the tables. */
  Garbage under(MemTable memtable) {
    var sample = new Sample(forEachKey(memtable, entry -> {}));
    try {
      return sample.scaledTo(forEachKey(memtable, entry -> sample.offer(entry, 0, null)));
    } catch (CorruptionException e) {
      return Garbage.NONE;
    }
  }

  /** Shows the newest entry of each key, and returns the number of keys. */
  private static long forEachKey(MemTable memtable, Consumer<InternalIterator> newest) {
    long keys = 0;
    Slice last = null;
    try (InternalIterator entries = memtable.iterator()) {
      for (entries.seekToFirst(); entries.valid(); entries.next()) {
        if (last == null || !entries.key().equals(last)) {
          last = entries.key().copy();
          keys++;
          newest.accept(entries);
        }
      }
    }
    return keys;
  }

  /** The space of the version before an entry, if the entry has shrunk; else 0. */
  private double hiddenBytes(InternalIterator entry, int level, @Nullable TableFile holder) {
    Slice key = entry.key();
    long min = FACTOR * entryBytes(key, entry.kind(), entry.value());
    List<TableFile> older = older(level, holder, key, key);
    if (older.stream().noneMatch(file -> largeEntryBytes(file) > min)) {
      return 0;
    }
    for (TableFile file : older) {
      LookupResult found = file.reader().get(key, entry.sequence(), IoClass.SCRUB);
      if (found != null) {
        long bytes = entryBytes(key, found.kind(), found.value());
        return bytes > min ? bytes * file.metadata().storedPerRawByte() : 0;
      }
    }
    return 0;
  }

  /**
   * The tables that may hold older versions of a key range, newest first.
   *
   * @param holder the table of the newer versions; null for a memtable
   */
  private List<TableFile> older(int level, @Nullable TableFile holder, Slice from, Slice to) {
    List<TableFile> older = new ArrayList<>();
    if (level == 0) {
      List<TableFile> newestFirst = version.tables(0);
      newestFirst.stream()
          .skip(holder == null ? 0 : newestFirst.indexOf(holder) + 1L)
          .filter(file -> file.metadata().overlaps(from, to))
          .forEach(older::add);
    }
    Levels levels = version.levels();
    for (int deeper = level + 1; deeper < Levels.COUNT; deeper++) {
      int first = Levels.firstEndingAtOrAfter(levels.tables(deeper), from);
      int count = levels.overlapping(deeper, from, to).size();
      older.addAll(version.tables(deeper).subList(first, first + count));
    }
    return older;
  }

  /** The mean entry of a table or of one of its blob files, whichever is largest. */
  private static long largeEntryBytes(TableFile file) {
    return file.blobs().values().stream()
        .mapToLong(ShrunkValues::meanEntryBytes)
        .reduce(meanEntryBytes(file), Math::max);
  }

  private static long meanEntryBytes(TableFile file) {
    return file.metadata().rawBytes() / Math.max(1, file.metadata().entries());
  }

  private static long entryBytes(Slice key, ValueKind kind, Slice value) {
    long bytes =
        kind == ValueKind.REFERENCE ? BlobReference.decode(value).valueBytes() : value.length();
    return key.length() + bytes;
  }

  /** Chooses entries at random, because a fixed stride could follow a pattern in the keys. */
  private final class Sample {
    private final long entries;
    private final SplittableRandom random;
    private int taken;
    private double bytes;

    Sample(long entries) {
      this.entries = Math.max(1, entries);
      this.random = new SplittableRandom(entries);
    }

    void offer(InternalIterator entry, int level, @Nullable TableFile holder) {
      if (random.nextLong(entries) < SAMPLED_KEYS) {
        taken++;
        bytes += hiddenBytes(entry, level, holder);
      }
    }

    Garbage scaledTo(long all) {
      return new Garbage(0, bytes * all / Math.max(1, taken));
    }
  }
}
