package io.silkkv.engine.version;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.LookupResult;
import io.silkkv.engine.base.RefCounted;
import io.silkkv.engine.base.ValueKind;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.range.RangeDeletions;
import io.silkkv.engine.sstable.BlobAccess;
import io.silkkv.engine.sstable.BlobReference;
import io.silkkv.engine.sstable.KeySketch;
import io.silkkv.engine.sstable.SSTableReader;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * An open table file, or the part of one that is still in use: what lies before the first key that
 * the manifest states was merged into deeper tables by a job that ended early. Every version that
 * names it holds a reference. When the last one goes, the reader is closed, and a file that has
 * left the current version is deleted: both by {@link ObsoleteFiles}, so that a client's thread
 * does not pay for it. A blob file is one of these too, held by the tables that refer to it.
 * Thread-safe.
 */
public final class TableFile extends RefCounted {
  private final TableMetadata metadata;
  private final Path path;
  private final SSTableReader reader;
  private final ObsoleteFiles obsoleteFiles;
  private final AtomicLong tableMemory;
  private final RangeDeletions ranges;
  private final long newestRange;

  /** By number; with a reference of what opened the file. */
  private final Map<Long, TableFile> blobs;

  /** Entries before this key are not part of the table any more; null when all are. */
  private final @Nullable Slice first;

  /** What this is a later part of, and holds a reference to; null for what opened the file. */
  private final @Nullable TableFile opened;

  private volatile boolean obsolete;

  /** Set by whoever wrote the table, before a version names it. */
  private volatile @Nullable KeySketch sketch;

  /**
   * @param tableMemory counts the memory that open tables hold, this one included from now on
   */
  TableFile(
      TableMetadata metadata,
      Path path,
      SSTableReader reader,
      ObsoleteFiles obsoleteFiles,
      AtomicLong tableMemory,
      Map<Long, TableFile> blobs) {
    this(metadata, path, reader, obsoleteFiles, tableMemory, blobs, null);
    blobs.values().forEach(TableFile::retain);
    tableMemory.addAndGet(reader.memoryBytes());
  }

  private TableFile(
      TableMetadata metadata,
      Path path,
      SSTableReader reader,
      ObsoleteFiles obsoleteFiles,
      AtomicLong tableMemory,
      Map<Long, TableFile> blobs,
      @Nullable TableFile opened) {
    this.blobs = blobs;
    this.metadata = metadata;
    this.path = path;
    this.reader = reader;
    this.obsoleteFiles = obsoleteFiles;
    this.tableMemory = tableMemory;
    this.opened = opened;
    boolean whole = TableMetadata.smallest(reader.properties()).compareTo(metadata.smallest()) >= 0;
    this.first = whole ? null : metadata.smallest();
    this.ranges = reader.properties().ranges().within(first, null);
    this.newestRange = ranges.isEmpty() ? 0 : ranges.largestSequence();
  }

  /** The part of it from a key on, as a table of its own with a reference for the caller. */
  public TableFile from(Slice key) {
    TableFile whole = opened == null ? this : opened;
    whole.retain();
    return new TableFile(
        metadata.from(key), path, reader, obsoleteFiles, tableMemory, blobs, whole);
  }

  public TableMetadata metadata() {
    return metadata;
  }

  /** Whether a job that ended early has merged its first keys. */
  public boolean isPartial() {
    return first != null;
  }

  public Path path() {
    return path;
  }

  /** Reads the file, and so also what is not part of the table any more. */
  public SSTableReader reader() {
    return reader;
  }

  /**
   * The entries of the table.
   *
   * @param why class of the reads
   * @param fillCache whether blocks that are read should stay in the block cache
   */
  public InternalIterator iterator(IoClass why, boolean fillCache) {
    InternalIterator all = reader.iterator(why, fillCache);
    return first == null ? all : new TableSuffixIterator(all, first);
  }

  /** Its distinct keys; null unless it was written to level 0 since the engine opened. */
  public @Nullable KeySketch sketch() {
    return sketch;
  }

  /** Keeps the sketch of a table that was just written. */
  public void keep(KeySketch keys) {
    sketch = keys;
  }

  /** The blob files that it refers to, by number. */
  public Map<Long, TableFile> blobs() {
    return blobs;
  }

  /** Its range deletions. */
  public RangeDeletions ranges() {
    return ranges;
  }

  /** The sequence of its newest range deletion; 0 when it has none. */
  public long newestRange() {
    return newestRange;
  }

  /** The heap that the range deletions of its file take, also those before its first key. */
  public long rangeBytes() {
    return reader.properties().ranges().heapBytes();
  }

  /**
   * What the table says about a key, its range deletions included. That is never a reference.
   *
   * @param found what its entries say; null for nothing
   * @param sequence newest visible sequence
   */
  @Nullable LookupResult answer(
      @Nullable LookupResult found, Slice key, long sequence, BlobAccess access, IoClass why) {
    LookupResult newest = orDeleted(found, key, sequence);
    if (newest == null || newest.kind() != ValueKind.REFERENCE) {
      return newest;
    }
    BlobReference reference = BlobReference.decode(newest.value());
    SSTableReader file = Objects.requireNonNull(blobs.get(reference.file())).reader;
    Slice value = file.blob(key, reference, access, why);
    return value == null
        ? LookupResult.UNKNOWN
        : LookupResult.put(newest.sequence(), value, reference.expiresAt());
  }

  /** Like {@link #answer}, but looks the key up itself, and does not follow a reference. */
  @Nullable LookupResult entry(Slice key, long sequence, IoClass why) {
    return orDeleted(reader.get(key, sequence, why), key, sequence);
  }

  private @Nullable LookupResult orDeleted(@Nullable LookupResult found, Slice key, long sequence) {
    if (ranges.isEmpty()) {
      return found;
    }
    long deleted = ranges.newestOf(key, sequence);
    boolean older = found == null || (!found.isUnknown() && found.sequence() < deleted);
    return deleted > 0 && older ? new LookupResult(ValueKind.DELETE, deleted, Slice.EMPTY) : found;
  }

  @Override
  protected void free() {
    if (opened != null) {
      opened.release();
      return;
    }
    blobs.values().forEach(TableFile::release);
    if (obsolete) {
      obsoleteFiles.add(path, metadata.fileBytes(), this::closeReader);
    } else {
      closeReader();
    }
  }

  private void closeReader() {
    tableMemory.addAndGet(-reader.memoryBytes());
    reader.close();
  }

  /** The current version no longer names this file, not even a part of it. */
  void markObsolete() {
    if (opened == null) {
      obsolete = true;
      obsoleteFiles.leftCurrent(metadata.fileBytes());
    } else {
      opened.markObsolete();
    }
  }

  /** Whether the current version has dropped its file, or one of its blob files. */
  boolean isObsolete() {
    return (opened == null ? obsolete : opened.obsolete)
        || blobs.values().stream().anyMatch(TableFile::isObsolete);
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
