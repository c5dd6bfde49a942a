package io.silkkv.engine.tools;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.ExpiringValue;
import io.silkkv.engine.base.ValueKind;
import io.silkkv.engine.cache.BlockCache;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.iterator.MergingIterator;
import io.silkkv.engine.range.RangeDeletions;
import io.silkkv.engine.sstable.BlobReadAhead;
import io.silkkv.engine.sstable.BlobReference;
import io.silkkv.engine.sstable.SSTableReader;
import io.silkkv.engine.version.FileNames;
import io.silkkv.engine.version.StoredState;
import io.silkkv.engine.version.TableMetadata;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.stream.Collectors;

/**
 * Scans an engine directory that is stored elsewhere, such as in a backup. A table is fetched when
 * the scan reaches its first key, and dropped after its last. So the local disk holds level 0 and
 * one table of each other level at most, and the blob files that these refer to, whatever the size
 * of the image. Not thread-safe.
 */
public final class ImageReader {
  private static final long CACHE_BYTES = 4L << 20;
  private static final IoClass WHY = IoClass.TRANSFER;

  private final FileSystem files;
  private final Path scratch;
  private final BlockCache cache = new BlockCache(CACHE_BYTES);

  /** The files of an engine directory. */
  public interface Image {
    List<String> names();

    /** Copies a file to a local path that does not exist. */
    void fetch(String name, Path target) throws IOException;
  }

  /** Takes live keys in order. The slices are valid during the call. */
  @FunctionalInterface
  public interface Sink {
    void accept(Slice key, Slice value) throws IOException, InterruptedException;

    /** A key with a TTL, which may be over. By default it is taken like any other. */
    default void acceptExpiring(Slice key, Slice value, long expiresAt)
        throws IOException, InterruptedException {
      accept(key, value);
    }
  }

  /** Takes the entries that are alive, as they are stored. */
  private interface Entries {
    void accept(Slice key, ValueKind kind, Slice stored) throws IOException, InterruptedException;
  }

  /** The blob files of a scan: each is fetched for its first value, and kept to its last key. */
  private final class Blobs {
    private final Image image;
    private final Map<Long, SSTableReader> open = new HashMap<>();
    private final BlobReadAhead reads = new BlobReadAhead(WHY);

    Blobs(Image image) {
      this.image = image;
    }

    Entries before(Sink sink) {
      return (key, kind, stored) -> {
        if (kind == ValueKind.PUT) {
          sink.accept(key, stored);
        } else if (kind == ValueKind.EXPIRING) {
          sink.acceptExpiring(key, ExpiringValue.value(stored), ExpiringValue.expiresAt(stored));
        } else {
          follow(key, BlobReference.decode(stored), sink);
        }
      };
    }

    private void follow(Slice key, BlobReference reference, Sink sink)
        throws IOException, InterruptedException {
      SSTableReader file = open.get(reference.file());
      if (file == null) {
        file = fetch(image, reference.file(), SSTableReader.Listing.NONE);
        open.put(reference.file(), file);
      }
      Slice value = reads.value(file, key, reference);
      if (reference.expiresAt() == 0) {
        sink.accept(key, value);
      } else {
        sink.acceptExpiring(key, value, reference.expiresAt());
      }
    }

    void dropBefore(Slice key) throws IOException {
      for (var file : Map.copyOf(open).entrySet()) {
        if (file.getValue().properties().largest().compareTo(key) < 0) {
          open.remove(file.getKey());
          file.getValue().close();
          files.delete(scratch.resolve(FileNames.table(file.getKey())));
        }
      }
    }
  }

  /** Fetches into an empty directory, which every scan leaves empty. */
  public ImageReader(Path scratch) {
    this(new LocalFileSystem(new IoCounters()), scratch);
  }

  /** Fetches through a given file system. */
  public ImageReader(FileSystem files, Path scratch) {
    this.files = files;
    this.scratch = scratch;
  }

  /**
   * Reads the keys of {@code [start, end)} as of a sequence.
   *
   * @throws io.silkkv.engine.api.EngineException when a file is damaged or has an unknown format
   */
  public void scan(Image image, long sequence, Slice start, Slice end, Sink sink)
      throws IOException, InterruptedException {
    Map<TableMetadata, SSTableReader> open = new HashMap<>();
    Blobs blobs = new Blobs(image);
    try {
      Queue<TableMetadata> ahead = tables(image, start, end);
      while (!ahead.isEmpty()) {
        Slice first = ahead.element().smallest();
        Slice from = first.compareTo(start) > 0 ? first : start;
        dropBefore(from, open);
        blobs.dropBefore(from);
        while (!ahead.isEmpty() && ahead.element().smallest().compareTo(from) <= 0) {
          TableMetadata table = ahead.remove();
          open.put(table, fetch(image, table.number(), table.listing()));
        }
        merge(
            open.values(),
            sequence,
            from,
            ahead.isEmpty() ? end : ahead.element().smallest(),
            blobs.before(sink));
      }
    } finally {
      open.values().forEach(SSTableReader::close);
      blobs.open.values().forEach(SSTableReader::close);
      for (String name : files.list(scratch)) {
        files.delete(scratch.resolve(name));
      }
    }
  }

  /** The tables that overlap the range, by first key. */
  private Queue<TableMetadata> tables(Image image, Slice start, Slice end) throws IOException {
    for (String name : image.names()) {
      if (FileNames.tableNumber(name).isEmpty()) {
        image.fetch(name, scratch.resolve(name));
      }
    }
    return StoredState.read(files, scratch).levels().byLevel().stream()
        .flatMap(List::stream)
        .filter(table -> !table.endsBefore(start) && table.smallest().compareTo(end) < 0)
        .sorted(Comparator.comparing(TableMetadata::smallest))
        .collect(Collectors.toCollection(ArrayDeque::new));
  }

  private SSTableReader fetch(Image image, long number, SSTableReader.Listing listing)
      throws IOException {
    String name = FileNames.table(number);
    Path path = scratch.resolve(name);
    image.fetch(name, path);
    return SSTableReader.open(files.open(path), name, cache.newId(), cache, WHY, listing);
  }

  private void dropBefore(Slice key, Map<TableMetadata, SSTableReader> open) throws IOException {
    for (TableMetadata table : List.copyOf(open.keySet())) {
      if (table.endsBefore(key)) {
        Objects.requireNonNull(open.remove(table)).close();
        files.delete(scratch.resolve(FileNames.table(table.number())));
      }
    }
  }

  /**
   * No table begins after {@code from}, so stale entries before a table's first key stay unseen.
   */
  private static void merge(
      Collection<SSTableReader> tables, long sequence, Slice from, Slice to, Entries live)
      throws IOException, InterruptedException {
    RangeDeletions deleted =
        RangeDeletions.merged(
            tables.stream().map(table -> table.properties().ranges().within(from, to)).toList());
    try (InternalIterator entries =
        new MergingIterator(tables.stream().map(table -> table.iterator(WHY, false)).toList())) {
      Slice decided = null;
      entries.seek(from, Long.MAX_VALUE);
      for (; entries.valid() && entries.key().compareTo(to) < 0; entries.next()) {
        if (entries.sequence() > sequence || (decided != null && decided.equals(entries.key()))) {
          continue;
        }
        decided = entries.key().copy();
        if (!entries.kind().isTombstone()
            && deleted.newestOf(decided, sequence) <= entries.sequence()) {
          live.accept(decided, entries.kind(), entries.value());
        }
      }
    }
  }
}
