package io.silkkv.engine.version;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.LookupResult;
import io.silkkv.engine.base.RefCounted;
import io.silkkv.engine.base.SortedKeys;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.range.RangeUnion;
import io.silkkv.engine.sstable.BlobAccess;
import io.silkkv.engine.sstable.BlobReadAhead;
import io.silkkv.engine.sstable.BlobReference;
import io.silkkv.engine.sstable.SSTableReader;
import io.silkkv.engine.sstable.TableLookup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The set of tables at one moment, as in LevelDB: their levels and their open files. Immutable and
 * reference-counted; it retains its tables. Thread-safe.
 */
public final class Version extends RefCounted {
  /** Filters of more tables than this are not asked about a range: it is large anyway. */
  private static final int MAX_FILTERED_TABLES = 64;

  private final Levels levels;
  private final List<List<TableFile>> tables;

  /** The largest key of each table of a level. Only those of deep levels are in order. */
  private final List<SortedKeys> ends;

  /** By number; the tables hold them. */
  private final Map<Long, TableFile> blobs = new HashMap<>();

  private final long cursorBytes;

  private final List<TableFile> withRanges;
  private final RangeUnion ranges;
  private final long rangeBytes;

  private Version(Levels levels, List<List<TableFile>> tables) {
    this.levels = levels;
    this.tables = tables;
    this.ends =
        tables.stream()
            .map(files -> files.stream().map(file -> file.metadata().largest()).toList())
            .map(SortedKeys::new)
            .toList();
    tables.forEach(level -> level.forEach(file -> blobs.putAll(file.blobs())));
    long bytes = 0;
    for (int level = 0; level < Levels.COUNT; level++) {
      LongStream entryBytes =
          levels.tables(level).stream()
              .mapToLong(table -> table.rawBytes() / Math.max(1, table.entries()));
      bytes += level == 0 ? entryBytes.sum() : entryBytes.max().orElse(0);
    }
    this.cursorBytes = bytes;
    this.withRanges =
        tables.stream().flatMap(List::stream).filter(file -> file.rangeBytes() > 0).toList();
    this.ranges = RangeUnion.of(withRanges.stream().map(TableFile::ranges).toList());
    this.rangeBytes = withRanges.stream().mapToLong(TableFile::rangeBytes).sum();
  }

  /** Retains the tables that the shape names; all of them must be in the map. */
  static Version of(Levels levels, Map<Long, TableFile> open) {
    List<List<TableFile>> tables = new ArrayList<>();
    for (int level = 0; level < Levels.COUNT; level++) {
      List<TableFile> files = new ArrayList<>();
      for (TableMetadata table : levels.tables(level)) {
        TableFile file = open.get(table.number());
        if (file == null) {
          throw new IllegalStateException("table " + table.number() + " is not open");
        }
        file.retain();
        files.add(file);
      }
      tables.add(List.copyOf(files));
    }
    return new Version(levels, List.copyOf(tables));
  }

  public Levels levels() {
    return levels;
  }

  /** Bytes of one entry of each sorted run, estimated. */
  public long cursorBytes() {
    return cursorBytes;
  }

  /** Open tables of a level, in the order of that level. */
  public List<TableFile> tables(int level) {
    return tables.get(level);
  }

  /** All open tables and blob files. */
  public List<TableFile> files() {
    List<TableFile> all = new ArrayList<>();
    tables.forEach(all::addAll);
    all.addAll(blobs.values());
    return all;
  }

  /** The value behind a reference that one of its {@link #iterators} shows. */
  public Slice blob(Slice key, BlobReference reference, BlobReadAhead reads) {
    SSTableReader file = Objects.requireNonNull(blobs.get(reference.file())).reader();
    return reads.value(file, key, reference);
  }

  /** The open table of a number. */
  public TableFile table(int level, long number) {
    for (TableFile file : tables(level)) {
      if (file.metadata().number() == number) {
        return file;
      }
    }
    throw new IllegalArgumentException("table " + number + " is not on level " + level);
  }

  /**
   * The newest version of a key that is not newer than a sequence; null when there is none.
   *
   * @param sources told where it was
   */
  public @Nullable LookupResult get(Slice key, long sequence, IoClass why, ReadStatistics sources) {
    return find(
        key,
        table ->
            table.answer(
                table.reader().get(key, sequence, why), key, sequence, BlobAccess.CACHING, why),
        sources);
  }

  /** {@link #get} that does not follow a reference to a blob file. */
  public @Nullable LookupResult entry(
      Slice key, long sequence, IoClass why, ReadStatistics sources) {
    return find(key, table -> table.entry(key, sequence, why), sources);
  }

  /** {@link #get} that reads no file; {@link LookupResult#UNKNOWN} when it would have to. */
  public @Nullable LookupResult probe(Slice key, long sequence, ReadStatistics sources) {
    return find(
        key,
        table ->
            table.answer(
                table.reader().probe(key, sequence),
                key,
                sequence,
                BlobAccess.MEMORY_ONLY,
                IoClass.CLIENT_READ),
        sources);
  }

  /** Asks the tables that may hold a key, newest first, until one of them answers. */
  private @Nullable LookupResult find(
      Slice key, Function<TableFile, @Nullable LookupResult> ask, ReadStatistics sources) {
    for (TableFile file : tables.get(0)) {
      if (file.metadata().covers(key)) {
        LookupResult found = ask.apply(file);
        if (found != null) {
          sources.tables(found, 0);
          return found;
        }
      }
    }
    for (int level = 1; level < Levels.COUNT; level++) {
      TableFile file = covering(level, key);
      LookupResult found = file == null ? null : ask.apply(file);
      if (found != null) {
        sources.tables(found, level);
        return found;
      }
    }
    sources.tables(null, Levels.LAST);
    return null;
  }

  /** The range deletions of all tables. */
  public RangeUnion ranges() {
    return ranges;
  }

  /** The heap that they take. */
  public long rangeBytes() {
    return rangeBytes;
  }

  /** The tables whose files have range deletions. */
  public List<TableFile> tablesWithRanges() {
    return withRanges;
  }

  /** The table of a deep level whose range holds a key, or null. */
  private @Nullable TableFile covering(int level, Slice key) {
    List<TableFile> files = tables.get(level);
    int at = files.isEmpty() ? 0 : ends.get(level).firstAtOrAfter(key);
    // The end of a range deletion is not in its table any more, and the next one may begin there.
    while (at < files.size() && files.get(at).metadata().endsBefore(key)) {
      at++;
    }
    return at < files.size() && files.get(at).metadata().covers(key) ? files.get(at) : null;
  }

  /**
   * {@link #get} of several keys, which share the blocks that they have in common.
   *
   * @param keys ascending
   * @param found what is known; null elements are looked up, and set when there is something
   * @param sources told where each of them was
   * @param loaded told the length of each value before the next is read
   */
  public void getAll(
      List<Slice> keys,
      @Nullable LookupResult[] found,
      long sequence,
      IoClass why,
      ReadStatistics sources,
      IntConsumer loaded) {
    boolean[] known = new boolean[found.length];
    for (int i = 0; i < found.length; i++) {
      known[i] = found[i] != null;
    }
    for (TableFile file : tables.get(0)) {
      try (TableLookup lookup = file.reader().lookup(why)) {
        for (int i = 0; i < found.length; i++) {
          if (found[i] == null && file.metadata().covers(keys.get(i))) {
            found[i] = lookUp(file, lookup, keys.get(i), sequence, why);
            LookupResult.report(found[i], loaded);
          }
        }
      }
    }
    countNew(found, known, 0, sources);
    for (int level = 1; level < Levels.COUNT; level++) {
      int next = 0;
      while (next < found.length) {
        TableFile file = found[next] == null ? covering(level, keys.get(next)) : null;
        next = file == null ? next + 1 : getAll(file, keys, found, next, sequence, why, loaded);
      }
      countNew(found, known, level, sources);
    }
    for (boolean answered : known) {
      if (!answered) {
        sources.tables(null, Levels.LAST);
      }
    }
  }

  private static @Nullable LookupResult lookUp(
      TableFile file, TableLookup lookup, Slice key, long sequence, IoClass why) {
    return file.answer(lookup.find(key, sequence), key, sequence, BlobAccess.CACHING, why);
  }

  /** Counts what a level has answered, and takes note of it. */
  private static void countNew(
      @Nullable LookupResult[] found, boolean[] known, int level, ReadStatistics sources) {
    for (int i = 0; i < found.length; i++) {
      if (found[i] != null && !known[i]) {
        sources.tables(found[i], level);
        known[i] = true;
      }
    }
  }

  /** The keys from one on that a table of a deep level covers; returns the first one after. */
  private static int getAll(
      TableFile file,
      List<Slice> keys,
      @Nullable LookupResult[] found,
      int first,
      long sequence,
      IoClass why,
      IntConsumer loaded) {
    try (TableLookup lookup = file.reader().lookup(why)) {
      int at = first;
      for (; at < found.length && file.metadata().covers(keys.get(at)); at++) {
        if (found[at] == null) {
          found[at] = lookUp(file, lookup, keys.get(at), sequence, why);
          LookupResult.report(found[at], loaded);
        }
      }
      return at;
    }
  }

  /**
   * Iterators that together show all entries of {@code [lower, upper)}, and perhaps others. Tables
   * are left out whose filter says that they have no key with the prefix of such a range. The
   * caller keeps this version while it uses them.
   *
   * @param lower null for no bound
   * @param upper null for no bound
   * @param fillCache whether blocks that are read should stay in the block cache
   */
  public List<InternalIterator> iterators(
      @Nullable Slice lower, @Nullable Slice upper, IoClass why, boolean fillCache) {
    List<InternalIterator> all = new ArrayList<>();
    for (TableFile file : overlapping(0, lower, upper, why)) {
      all.add(file.iterator(why, fillCache));
    }
    for (int level = 1; level < Levels.COUNT; level++) {
      List<TableFile> overlapping = overlapping(level, lower, upper, why);
      if (!overlapping.isEmpty()) {
        List<TableMetadata> shape = overlapping.stream().map(TableFile::metadata).toList();
        all.add(new LevelIterator(shape, overlapping, why, fillCache));
      }
    }
    return all;
  }

  /** Iterators over the tables from a key on that hold entries with a TTL. */
  public List<InternalIterator> expiringIterators(@Nullable Slice lower, IoClass why) {
    return iterators(
        file -> overlaps(file.metadata(), lower, null) && file.reader().hasExpiring(), why);
  }

  /**
   * Iterators over the tables that overlap {@code [lower, upper)} and are newer than a sequence.
   */
  public List<InternalIterator> newerIterators(Slice lower, Slice upper, long after, IoClass why) {
    return iterators(
        file ->
            file.metadata().largestSequence() > after && overlaps(file.metadata(), lower, upper),
        why);
  }

  private List<InternalIterator> iterators(Predicate<TableFile> wanted, IoClass why) {
    List<InternalIterator> all = new ArrayList<>();
    for (int level = 0; level < Levels.COUNT; level++) {
      List<TableFile> overlapping = tables.get(level).stream().filter(wanted).toList();
      if (level == 0) {
        overlapping.forEach(file -> all.add(file.iterator(why, true)));
      } else if (!overlapping.isEmpty()) {
        all.add(
            new LevelIterator(
                overlapping.stream().map(TableFile::metadata).toList(), overlapping, why, true));
      }
    }
    return all;
  }

  /** Whether a table without TTLs has an entry of a key in {@code (after, sequence]}. */
  public boolean changedOutsideExpiring(Slice key, long after, long sequence, IoClass why) {
    Predicate<TableFile> changed =
        file -> {
          boolean may =
              !file.reader().hasExpiring()
                  && file.metadata().largestSequence() > after
                  && file.metadata().covers(key);
          LookupResult found = may ? file.entry(key, sequence, why) : null;
          return found != null && found.sequence() > after;
        };
    for (int level = 1; level < Levels.COUNT; level++) {
      TableFile file = covering(level, key);
      if (file != null && changed.test(file)) {
        return true;
      }
    }
    return tables.get(0).stream().anyMatch(changed);
  }

  private List<TableFile> overlapping(
      int level, @Nullable Slice lower, @Nullable Slice upper, IoClass why) {
    List<TableFile> overlapping = tables.get(level);
    if (lower != null || upper != null) {
      overlapping =
          overlapping.stream().filter(file -> overlaps(file.metadata(), lower, upper)).toList();
    }
    return lower != null && upper != null && overlapping.size() <= MAX_FILTERED_TABLES
        ? withPrefix(overlapping, lower, upper, why)
        : overlapping;
  }

  private static boolean overlaps(
      TableMetadata table, @Nullable Slice lower, @Nullable Slice upper) {
    return (lower == null || table.largest().compareTo(lower) >= 0)
        && (upper == null || table.smallest().compareTo(upper) < 0);
  }

  /** The tables whose filter does not say that they have no key of the range. */
  private static List<TableFile> withPrefix(
      List<TableFile> files, Slice lower, Slice upper, IoClass why) {
    return files.stream().filter(file -> file.reader().mayHoldRange(lower, upper, why)).toList();
  }

  @Override
  protected void free() {
    tables.forEach(level -> level.forEach(TableFile::release));
  }
}
