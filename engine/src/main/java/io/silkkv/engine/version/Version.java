package io.silkkv.engine.version;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.SortedKeys;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.range.RangeUnion;
import io.silkkv.engine.sstable.BlobAccess;
import io.silkkv.engine.sstable.BlobReadAhead;
import io.silkkv.engine.sstable.BlobReference;
import io.silkkv.engine.sstable.Found;
import io.silkkv.engine.sstable.SSTableReader;
import io.silkkv.engine.sstable.TableLookup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The tree at one moment: its shape and the open tables. Immutable but for its reference count,
 * which starts with one reference of the maker; the last release lets go of the tables.
 * Thread-safe.
 */
public final class Version {
  /** Filters of more tables than this are not asked about a range: it is large anyway. */
  private static final int MOST_FILTERED_TABLES = 64;

  private final Levels levels;
  private final List<List<TableFile>> tables;

  /** The largest key of each table of a level. Only those of deep levels are in order. */
  private final List<SortedKeys> ends;

  /** By number; the tables hold them. */
  private final Map<Long, TableFile> blobs = new HashMap<>();

  private final long cursorBytes;
  private final AtomicInteger references = new AtomicInteger(1);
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
  public @Nullable Found get(Slice key, long sequence, IoClass why, ReadSources sources) {
    return find(
        key,
        table ->
            table.answer(
                table.reader().get(key, sequence, why), key, sequence, BlobAccess.CACHING, why),
        sources);
  }

  /** {@link #get} that does not follow a reference to a blob file. */
  public @Nullable Found entry(Slice key, long sequence, IoClass why, ReadSources sources) {
    return find(key, table -> table.entry(key, sequence, why), sources);
  }

  /** {@link #get} that reads no file; {@link Found#UNKNOWN} when it would have to. */
  public @Nullable Found probe(Slice key, long sequence, ReadSources sources) {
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
  private @Nullable Found find(
      Slice key, Function<TableFile, @Nullable Found> ask, ReadSources sources) {
    for (TableFile file : tables.get(0)) {
      if (file.metadata().covers(key)) {
        Found found = ask.apply(file);
        if (found != null) {
          sources.tables(found, 0);
          return found;
        }
      }
    }
    for (int level = 1; level < Levels.COUNT; level++) {
      TableFile file = covering(level, key);
      Found found = file == null ? null : ask.apply(file);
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
      @Nullable Found[] found,
      long sequence,
      IoClass why,
      ReadSources sources,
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
            Found.report(found[i], loaded);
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

  private static @Nullable Found lookUp(
      TableFile file, TableLookup lookup, Slice key, long sequence, IoClass why) {
    return file.answer(lookup.find(key, sequence), key, sequence, BlobAccess.CACHING, why);
  }

  /** Counts what a level has answered, and takes note of it. */
  private static void countNew(
      @Nullable Found[] found, boolean[] known, int level, ReadSources sources) {
    for (int i = 0; i < found.length; i++) {
      if (found[i] != null && !known[i]) {
        sources.tables(found[i], level);
        known[i] = true;
      }
    }
  }

  /** The keys from one on that a table of a deep level covers; returns the first one behind. */
  private static int getAll(
      TableFile file,
      List<Slice> keys,
      @Nullable Found[] found,
      int first,
      long sequence,
      IoClass why,
      IntConsumer loaded) {
    try (TableLookup lookup = file.reader().lookup(why)) {
      int at = first;
      for (; at < found.length && file.metadata().covers(keys.get(at)); at++) {
        if (found[at] == null) {
          found[at] = lookUp(file, lookup, keys.get(at), sequence, why);
          Found.report(found[at], loaded);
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
    for (TableFile file : meeting(0, lower, upper, why)) {
      all.add(file.iterator(why, fillCache));
    }
    for (int level = 1; level < Levels.COUNT; level++) {
      List<TableFile> met = meeting(level, lower, upper, why);
      if (!met.isEmpty()) {
        List<TableMetadata> shape = met.stream().map(TableFile::metadata).toList();
        all.add(new LevelIterator(shape, met, why, fillCache));
      }
    }
    return all;
  }

  /** Iterators over the tables from a key on that hold entries with a lifetime. */
  public List<InternalIterator> expiringIterators(@Nullable Slice lower, IoClass why) {
    return iterators(
        file -> meets(file.metadata(), lower, null) && file.reader().hasExpiring(), why);
  }

  /** Iterators over the tables that meet {@code [lower, upper)} and are newer than a sequence. */
  public List<InternalIterator> newerIterators(Slice lower, Slice upper, long after, IoClass why) {
    return iterators(
        file -> file.metadata().largestSequence() > after && meets(file.metadata(), lower, upper),
        why);
  }

  private List<InternalIterator> iterators(Predicate<TableFile> wanted, IoClass why) {
    List<InternalIterator> all = new ArrayList<>();
    for (int level = 0; level < Levels.COUNT; level++) {
      List<TableFile> met = tables.get(level).stream().filter(wanted).toList();
      if (level == 0) {
        met.forEach(file -> all.add(file.iterator(why, true)));
      } else if (!met.isEmpty()) {
        all.add(new LevelIterator(met.stream().map(TableFile::metadata).toList(), met, why, true));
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
          Found found = may ? file.entry(key, sequence, why) : null;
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

  private List<TableFile> meeting(
      int level, @Nullable Slice lower, @Nullable Slice upper, IoClass why) {
    List<TableFile> met = tables.get(level);
    if (lower != null || upper != null) {
      met = met.stream().filter(file -> meets(file.metadata(), lower, upper)).toList();
    }
    return lower != null && upper != null && met.size() <= MOST_FILTERED_TABLES
        ? withPrefix(met, lower, upper, why)
        : met;
  }

  private static boolean meets(TableMetadata table, @Nullable Slice lower, @Nullable Slice upper) {
    return (lower == null || table.largest().compareTo(lower) >= 0)
        && (upper == null || table.smallest().compareTo(upper) < 0);
  }

  /** Those whose filter does not say that they have no key of the range. */
  private static List<TableFile> withPrefix(
      List<TableFile> files, Slice lower, Slice upper, IoClass why) {
    return files.stream().filter(file -> file.reader().mayHoldRange(lower, upper, why)).toList();
  }

  /** Takes a reference unless the last one is gone already. */
  public boolean tryRetain() {
    int seen = references.get();
    while (seen > 0) {
      if (references.compareAndSet(seen, seen + 1)) {
        return true;
      }
      seen = references.get();
    }
    return false;
  }

  /** Takes a reference; the caller knows that somebody holds one. */
  public void retain() {
    if (!tryRetain()) {
      throw new IllegalStateException("a version is retained after its last release");
    }
  }

  /** Gives a reference back. */
  public void release() {
    int left = references.decrementAndGet();
    if (left < 0) {
      throw new IllegalStateException("a version is released more often than retained");
    }
    if (left == 0) {
      tables.forEach(level -> level.forEach(TableFile::release));
    }
  }
}
