package io.silkkv.engine.read;

import io.silkkv.engine.api.KeyMetadata;
import io.silkkv.engine.api.Probe;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.base.ExpiringValue;
import io.silkkv.engine.base.LookupResult;
import io.silkkv.engine.base.RefCounted;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.iterator.MergingIterator;
import io.silkkv.engine.memtable.MemTable;
import io.silkkv.engine.range.RangeUnion;
import io.silkkv.engine.sstable.BlobReference;
import io.silkkv.engine.version.ReadStatistics;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The memtables, ingested tables and version that together hold all data of an engine. It retains
 * its parts and is reference-counted itself: by its publisher, and by each reader. Immutable,
 * except that the writer adds to the active memtable. Thread-safe.
 */
final class ReadState extends RefCounted {
  private static final Probe UNKNOWN = new Probe.Unknown();
  private static final Probe ABSENT = new Probe.Absent();

  /** Newest first; the first one is written to. */
  private final List<MemTable> memtables;

  /**
   * Ingested tables that wait for their flush, newest first. Their ages lie between those of the
   * memtables.
   */
  private final List<TableFile> ingested;

  private final Version version;
  private final boolean keyVersions;
  private final ReadStatistics sources;

  ReadState(
      List<MemTable> memtables, Version version, boolean keyVersions, ReadStatistics sources) {
    this(memtables, List.of(), version, keyVersions, sources);
  }

  private ReadState(
      List<MemTable> memtables,
      List<TableFile> ingested,
      Version version,
      boolean keyVersions,
      ReadStatistics sources) {
    this.memtables = List.copyOf(memtables);
    this.ingested = List.copyOf(ingested);
    this.version = version;
    this.keyVersions = keyVersions;
    this.sources = sources;
    this.memtables.forEach(MemTable::retain);
    this.ingested.forEach(TableFile::retain);
    version.retain();
  }

  /** A state of the same engine with other parts. */
  ReadState with(List<MemTable> memtables, List<TableFile> ingested, Version version) {
    return new ReadState(memtables, ingested, version, keyVersions, sources);
  }

  List<TableFile> ingested() {
    return ingested;
  }

  List<MemTable> memtables() {
    return memtables;
  }

  /** Whether readers are told when values were written; else they see version 0. */
  boolean keyVersions() {
    return keyVersions;
  }

  Version version() {
    return version;
  }

  /** The newest value of a key that is not newer than a sequence. */
  @Nullable VersionedValue get(Slice key, long sequence, long clock, IoClass why) {
    LookupResult found = unflushed(key, sequence, why);
    return value(found != null ? found : version.get(key, sequence, why, sources), clock);
  }

  /** {@link #get} of several keys, in their order. Blocks that they share are read once. */
  List<@Nullable VersionedValue> getAll(
      List<Slice> keys, long sequence, long clock, IoClass why, IntConsumer loaded) {
    List<Integer> order = new ArrayList<>(keys.size());
    for (int i = 0; i < keys.size(); i++) {
      order.add(i);
    }
    order.sort(Comparator.comparing(keys::get));
    List<Slice> sorted = order.stream().map(keys::get).toList();
    @Nullable LookupResult[] found = new LookupResult[keys.size()];
    for (int i = 0; i < found.length; i++) {
      found[i] = unflushed(sorted.get(i), sequence, why);
      LookupResult.report(found[i], loaded);
    }
    version.getAll(sorted, found, sequence, why, sources, loaded);
    @Nullable VersionedValue[] values = new VersionedValue[keys.size()];
    for (int i = 0; i < found.length; i++) {
      values[order.get(i)] = value(found[i], clock);
    }
    return Arrays.asList(values);
  }

  /** What {@link #get} would find if no key had expired, without the value. */
  @Nullable KeyMetadata metadata(Slice key, long sequence, IoClass why) {
    MemTable.Header header = header(key, sequence);
    LookupResult newer = inIngested(key, header == null ? 0 : header.sequence(), sequence, why);
    if (newer != null || header == null) {
      LookupResult found = newer != null ? newer : version.entry(key, sequence, why, sources);
      return found == null ? null : metadata(found);
    }
    sources.memtable();
    return header.kind().isTombstone()
        ? null
        : new KeyMetadata(
            keyVersions ? header.sequence() : 0, header.expiresAt(), header.valueBytes());
  }

  private @Nullable KeyMetadata metadata(LookupResult found) {
    long written = keyVersions ? found.sequence() : 0;
    Slice stored = found.value();
    return switch (found.kind()) {
      case PUT -> new KeyMetadata(written, 0, stored.length());
      case EXPIRING ->
          new KeyMetadata(
              written, ExpiringValue.expiresAt(stored), ExpiringValue.value(stored).length());
      case REFERENCE -> {
        BlobReference reference = BlobReference.decode(stored);
        yield new KeyMetadata(written, reference.expiresAt(), reference.valueBytes());
      }
      case DELETE -> null;
    };
  }

  /** See {@link PublishedState#hasUnflushedChange}. Reads no file. */
  boolean hasUnflushedChange(Slice key, long after) {
    MemTable.Header newest = header(key, Long.MAX_VALUE);
    return (newest != null && newest.sequence() > after)
        || ingested.stream().anyMatch(table -> mayBeNewer(table, key, after));
  }

  private MemTable.@Nullable Header header(Slice key, long sequence) {
    for (MemTable memtable : memtables) {
      MemTable.Header header = memtable.header(key, sequence);
      if (header != null) {
        return header;
      }
    }
    return null;
  }

  private @Nullable LookupResult unflushed(Slice key, long sequence, IoClass why) {
    LookupResult found = inMemtables(key, sequence);
    LookupResult newer = inIngested(key, found == null ? 0 : found.sequence(), sequence, why);
    return newer == null ? found : newer;
  }

  /** The newest entry of a key in {@code (after, sequence]} among the ingested tables. */
  private @Nullable LookupResult inIngested(Slice key, long after, long sequence, IoClass why) {
    for (int i = 0; i < ingested.size(); i++) {
      TableFile table = ingested.get(i);
      LookupResult found =
          mayBeNewer(table, key, after) ? table.reader().get(key, sequence, why) : null;
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  private static boolean mayBeNewer(TableFile table, Slice key, long than) {
    return than < table.metadata().largestSequence() && table.metadata().covers(key);
  }

  private @Nullable LookupResult inMemtables(Slice key, long sequence) {
    for (MemTable memtable : memtables) {
      LookupResult entry = memtable.get(key, sequence);
      if (entry != null) {
        sources.memtable();
        return entry;
      }
    }
    return null;
  }

  private @Nullable VersionedValue value(@Nullable LookupResult found, long clock) {
    if (found == null) {
      return null;
    }
    long written = keyVersions ? found.sequence() : 0;
    return switch (found.kind()) {
      case PUT -> new VersionedValue(found.value(), written);
      case EXPIRING -> {
        long expiresAt = ExpiringValue.expiresAt(found.value());
        yield VersionedValue.isOver(expiresAt, clock)
            ? null
            : new VersionedValue(ExpiringValue.value(found.value()), written, expiresAt);
      }
      case DELETE -> null;
      case REFERENCE -> throw new IllegalStateException("a lookup follows references");
    };
  }

  /** What memtables and cached blocks say. */
  Probe probe(Slice key, long sequence, long clock) {
    LookupResult found = inMemtables(key, sequence);
    for (int i = 0; i < ingested.size(); i++) {
      if (mayBeNewer(ingested.get(i), key, found == null ? 0 : found.sequence())) {
        return UNKNOWN;
      }
    }
    if (found == null) {
      found = version.probe(key, sequence, sources);
      if (found == null || !found.isUnknown()) {
        sources.cached();
      }
    }
    if (found != null && found.isUnknown()) {
      return UNKNOWN;
    }
    VersionedValue value = value(found, clock);
    return value == null ? ABSENT : new Probe.Found(value);
  }

  /** The range deletions of all parts. */
  RangeUnion ranges() {
    RangeUnion all = version.ranges();
    for (MemTable memtable : memtables) {
      all = all.plus(memtable.ranges());
    }
    return all;
  }

  /** The heap that they take. Needs no reference. */
  long rangeBytes() {
    return version.rangeBytes() + memtables.stream().mapToLong(MemTable::rangeBytes).sum();
  }

  /**
   * All entries of {@code [lower, upper)}, and perhaps others. The caller keeps this state until
   * the iterator is closed.
   */
  MergingIterator iterator(@Nullable Slice lower, @Nullable Slice upper, IoClass why) {
    List<InternalIterator> parts = new ArrayList<>();
    memtables.forEach(memtable -> parts.add(memtable.iterator()));
    ingested.forEach(table -> parts.add(table.iterator(why, true)));
    parts.addAll(version.iterators(lower, upper, why, true));
    return new MergingIterator(parts);
  }

  /** Like {@link #iterator}, over the parts that hold an entry newer than a sequence. */
  MergingIterator newer(Slice lower, Slice upper, long after, IoClass why) {
    List<InternalIterator> parts = new ArrayList<>();
    memtables.stream()
        .filter(each -> each.largestSequence() > after)
        .forEach(each -> parts.add(each.iterator()));
    ingested.stream()
        .filter(table -> table.metadata().largestSequence() > after)
        .forEach(table -> parts.add(table.iterator(why, true)));
    parts.addAll(version.newerIterators(lower, upper, after, why));
    return new MergingIterator(parts);
  }

  /** The entries of the parts that hold any with a TTL, from a key on. */
  MergingIterator expiring(@Nullable Slice lower, IoClass why) {
    List<InternalIterator> parts = new ArrayList<>();
    memtables.stream().filter(MemTable::hasExpiring).forEach(each -> parts.add(each.iterator()));
    parts.addAll(version.expiringIterators(lower, why));
    return new MergingIterator(parts);
  }

  /**
   * Whether a part that {@link #expiring} leaves out has an entry of a key in {@code (after,
   * sequence]}.
   */
  boolean changedOutsideExpiring(Slice key, long after, long sequence, IoClass why) {
    // All memtables: one that was left out may have got its first TTL since.
    MemTable.Header header = header(key, sequence);
    return (header != null && header.sequence() > after)
        || inIngested(key, after, sequence, why) != null
        || version.changedOutsideExpiring(key, after, sequence, why);
  }

  @Override
  protected void free() {
    memtables.forEach(MemTable::release);
    ingested.forEach(TableFile::release);
    version.release();
  }
}
