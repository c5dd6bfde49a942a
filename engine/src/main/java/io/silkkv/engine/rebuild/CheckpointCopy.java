package io.silkkv.engine.rebuild;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.ExpiringValue;
import io.silkkv.engine.cache.BlockCache;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.iterator.MergingIterator;
import io.silkkv.engine.range.RangeDeletion;
import io.silkkv.engine.range.RangeDeletions;
import io.silkkv.engine.sstable.BlobAccess;
import io.silkkv.engine.sstable.BlobReference;
import io.silkkv.engine.sstable.IntactBlocks;
import io.silkkv.engine.sstable.SSTableProperties;
import io.silkkv.engine.sstable.SSTableReader;
import io.silkkv.engine.version.FileNames;
import io.silkkv.engine.version.StoredState;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.version.VersionEdit;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a checkpoint around its corrupt blocks. It opens only the tables that cover the current
 * key, and their blob files, so a remote checkpoint is fetched only where it is scanned.
 */
public final class CheckpointCopy implements EngineCopy, AutoCloseable {
  private static final long CACHE_BYTES = 1L << 20;
  private static final IoClass WHY = IoClass.TRANSFER;

  private final FileSystem files;
  private final Path directory;
  private final Fetcher fetcher;
  private final VersionEdit.Flushed flushed;
  private final Map<TableMetadata, RebuildRange> tables = new LinkedHashMap<>();
  private final BlockCache cache = new BlockCache(CACHE_BYTES);
  private final Map<TableMetadata, Table> open = new LinkedHashMap<>();

  /** By file number; empty for a file that cannot be opened. */
  private final Map<Long, Optional<SSTableReader>> blobFiles = new HashMap<>();

  /** Brings an SST or blob file into the directory, unless it is there. */
  @FunctionalInterface
  public interface Fetcher {
    void fetch(String name) throws IOException, InterruptedException;
  }

  /**
   * @param reader empty if the file cannot be opened; all its keys are then one gap
   * @param intact null unless some blocks are corrupt
   */
  private record Table(
      Optional<SSTableReader> reader, @Nullable IntactBlocks intact, List<RebuildRange> gaps) {
    Stream<InternalIterator> entries(RebuildRange part) {
      // A patch asks for each lost value by its key. A read-ahead would be wasted every time.
      boolean oneKey = part.end().equals(RebuildRange.after(part.start()));
      return reader.stream()
          .map(file -> intact == null ? file.iterator(WHY, oneKey) : intact.iterator());
    }
  }

  /**
   * @param directory holds at least CURRENT and the manifest
   */
  public CheckpointCopy(FileSystem files, Path directory, Fetcher fetcher) throws IOException {
    this.files = files;
    this.directory = directory;
    this.fetcher = fetcher;
    StoredState state = StoredState.read(files, directory);
    this.flushed = state.flushed();
    state.levels().byLevel().stream()
        .flatMap(List::stream)
        .forEach(table -> tables.put(table, RebuildRange.of(table)));
  }

  VersionEdit.Flushed flushed() {
    return flushed;
  }

  /** The owner's state at the checkpoint's position. */
  public byte[] attachment() {
    return flushed.attachment().toByteArray();
  }

  /** A range that holds all its keys. */
  public RebuildRange allKeys() {
    return new RebuildRange(
        Slice.EMPTY,
        tables.values().stream().map(RebuildRange::end).max(Slice::compareTo).orElse(Slice.EMPTY));
  }

  @Override
  public long sequence() {
    return flushed.position().sequence();
  }

  @Override
  public void scan(RebuildRange range, EngineCopy.Visitor visitor)
      throws IOException, InterruptedException {
    Slice from = range.start();
    while (range.contains(from)) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      from = scanFirstPart(new RebuildRange(from, range.end()), visitor);
    }
  }

  /** Scans up to the next bound of a table or gap, and returns that bound. */
  private Slice scanFirstPart(RebuildRange range, EngineCopy.Visitor visitor)
      throws IOException, InterruptedException {
    Slice from = range.start();
    openTablesAt(from);
    RebuildRange part = range;
    for (RebuildRange table : tables.values()) {
      part = part.cutBy(table);
    }
    long newestLost = -1;
    for (var table : open.entrySet()) {
      for (RebuildRange gap : table.getValue().gaps()) {
        part = part.cutBy(gap);
        if (gap.contains(from)) {
          newestLost = Math.max(newestLost, table.getKey().largestSequence());
        }
      }
    }
    RangeDeletions deleted = deletionsIn(part);
    if (newestLost >= 0) {
      for (RangeDeletion deletion : deleted.deletions()) {
        part = part.cutBy(new RebuildRange(deletion.start(), deletion.end()));
      }
    }
    // Whatever a gap held does not matter under a newer range tombstone.
    if (newestLost >= 0 && deleted.newestOf(from, sequence()) <= newestLost) {
      visitor.unreadable(part, 0);
    } else {
      merge(part, deleted, visitor);
    }
    return part.end();
  }

  private RangeDeletions deletionsIn(RebuildRange part) {
    return RangeDeletions.merged(
        open.values().stream()
            .flatMap(table -> table.reader().stream())
            .map(file -> file.properties().ranges().within(part.start(), part.end()))
            .toList());
  }

  private void merge(RebuildRange part, RangeDeletions deleted, EngineCopy.Visitor visitor)
      throws IOException, InterruptedException {
    try (InternalIterator entries =
        new MergingIterator(
            open.values().stream().flatMap(table -> table.entries(part)).toList())) {
      Slice key = null;
      entries.seek(part.start(), Long.MAX_VALUE);
      for (; entries.valid() && part.contains(entries.key()); entries.next()) {
        if (key == null || !key.equals(entries.key())) {
          key = entries.key().copy();
          if (deleted.newestOf(key, sequence()) <= entries.sequence()) {
            visit(key, entries, visitor);
          }
        }
      }
    }
  }

  private void visit(Slice key, InternalIterator entry, EngineCopy.Visitor visitor)
      throws IOException, InterruptedException {
    Slice stored = entry.value();
    switch (entry.kind()) {
      case DELETE -> {}
      case PUT -> visitor.value(key, entry.sequence(), 0, stored);
      case EXPIRING ->
          visitor.value(
              key, entry.sequence(), ExpiringValue.expiresAt(stored), ExpiringValue.value(stored));
      case REFERENCE -> {
        BlobReference reference = BlobReference.decode(stored);
        Optional<Slice> value = blob(key, reference);
        if (value.isPresent()) {
          visitor.value(key, entry.sequence(), reference.expiresAt(), value.get());
        } else {
          visitor.unreadable(new RebuildRange(key, RebuildRange.after(key)), entry.sequence());
        }
      }
    }
  }

  private Optional<Slice> blob(Slice key, BlobReference reference)
      throws IOException, InterruptedException {
    if (!blobFiles.containsKey(reference.file())) {
      blobFiles.put(reference.file(), openFile(reference.file(), SSTableReader.Listing.NONE));
    }
    try {
      return blobFiles
          .get(reference.file())
          .map(file -> file.blob(key, reference, BlobAccess.PAST_CACHE, WHY));
    } catch (CorruptionException e) {
      return Optional.empty();
    }
  }

  private void openTablesAt(Slice key) throws IOException, InterruptedException {
    Set<Long> unused = new HashSet<>(blobFiles.keySet());
    for (TableMetadata table : tables.keySet()) {
      if (table.covers(key)) {
        table.blobs().forEach(share -> unused.remove(share.number()));
        if (!open.containsKey(table)) {
          open.put(table, openTable(table));
        }
      } else if (open.containsKey(table)) {
        open.remove(table).reader().ifPresent(SSTableReader::close);
      }
    }
    for (long number : unused) {
      Objects.requireNonNull(blobFiles.remove(number)).ifPresent(SSTableReader::close);
    }
  }

  private Table openTable(TableMetadata table) throws IOException, InterruptedException {
    Optional<SSTableReader> reader = openFile(table.number(), table.listing());
    if (reader.isEmpty() || !isListedAs(table, reader.get().properties())) {
      reader.ifPresent(SSTableReader::close);
      return new Table(Optional.empty(), null, List.of(RebuildRange.of(table)));
    }
    try {
      reader.get().verify(WHY, (key, value) -> {});
      return new Table(reader, null, List.of());
    } catch (CorruptionException e) {
      IntactBlocks intact = new IntactBlocks(reader.get(), WHY);
      return new Table(reader, intact, intact.gaps().stream().map(CheckpointCopy::keysOf).toList());
    }
  }

  /** A file that was copied from elsewhere has valid checksums too. */
  private static boolean isListedAs(TableMetadata table, SSTableProperties file) {
    TableMetadata found = TableMetadata.of(table.number(), file, 0, 0);
    return found.fileBytes() == table.fileBytes()
        && found.largestSequence() == table.largestSequence()
        && found.largest().equals(table.largest());
  }

  private static RebuildRange keysOf(IntactBlocks.Gap gap) {
    return new RebuildRange(
        gap.after() == null ? Slice.EMPTY : RebuildRange.after(gap.after()),
        RebuildRange.after(gap.upTo()));
  }

  private Optional<SSTableReader> openFile(long number, SSTableReader.Listing listing)
      throws IOException, InterruptedException {
    fetcher.fetch(FileNames.table(number));
    Path path = directory.resolve(FileNames.table(number));
    try {
      return Optional.of(
          SSTableReader.open(
              files.openUncached(path), path.toString(), cache.newId(), cache, WHY, listing));
    } catch (CorruptionException | NoSuchFileException e) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    open.values().forEach(table -> table.reader().ifPresent(SSTableReader::close));
    blobFiles.values().forEach(file -> file.ifPresent(SSTableReader::close));
  }
}
