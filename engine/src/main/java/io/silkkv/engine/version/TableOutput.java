package io.silkkv.engine.version;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.ExpiringValue;
import io.silkkv.engine.base.ValueKind;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.range.RangeDeletions;
import io.silkkv.engine.sstable.BlobReference;
import io.silkkv.engine.sstable.SSTableWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes a table, and its large values to a blob file beside it. Ends with {@link #finish} or
 * {@link #abandon}; after an exception only the latter is allowed. Not thread-safe.
 */
public final class TableOutput {
  private final TableStore store;
  private final LongSupplier numbers;
  private final TableLayout layout;
  private final IoClass why;
  private final long number;
  private final SSTableWriter table;
  private final BlobSlots slots = new BlobSlots();

  /** The blob files that it refers to, and a share of each. Whoever adds to it holds them. */
  private final Map<Long, TableFile> files = new HashMap<>();

  private final Map<Long, BlobFileUsage> shares = new HashMap<>();
  private long inheritedBytes;

  /** From the first large value until the file is finished. */
  private @Nullable SSTableWriter blobs;

  private long blobNumber;
  private long blobBytes;

  /**
   * Creates the table file.
   *
   * @param numbers that no file has had
   * @param overlap see {@link Overlap}; only asked for when there are several volumes
   */
  public TableOutput(
      TableStore store,
      LongSupplier numbers,
      TableLayout layout,
      IoClass why,
      Supplier<Map<Path, Double>> overlap) {
    this.store = store;
    this.numbers = numbers;
    this.layout = layout;
    this.why = why;
    this.number = numbers.getAsLong();
    this.table = store.create(number, layout.table(), why, overlap);
  }

  /** As {@link SSTableWriter#add}, for any kind but a reference. */
  public void add(Slice key, long sequence, ValueKind kind, Slice value) {
    boolean expiring = kind == ValueKind.EXPIRING;
    if (!layout.separates(value.length() - (expiring ? ExpiringValue.HEADER_BYTES : 0))) {
      table.add(key, sequence, kind, value);
      return;
    }
    SSTableWriter writer = blobs();
    BlobReference reference =
        writer
            .addBlob(blobNumber, key, sequence, expiring ? ExpiringValue.value(value) : value)
            .expiringAt(expiring ? ExpiringValue.expiresAt(value) : 0);
    blobBytes += reference.storedBytes();
    table.add(key, sequence, ValueKind.REFERENCE, slots.store(reference));
  }

  /** Adds an entry whose value stays in a blob file, which the caller holds until the end. */
  public void refer(
      Slice key, long sequence, BlobReference reference, TableFile file, BlobFileUsage share) {
    files.put(reference.file(), file);
    shares.put(reference.file(), share);
    inheritedBytes += reference.storedBytes();
    table.add(key, sequence, ValueKind.REFERENCE, slots.store(reference));
  }

  private SSTableWriter blobs() {
    SSTableWriter writer = blobs;
    if (writer == null) {
      blobNumber = numbers.getAsLong();
      writer = store.create(blobNumber, layout.blobs(), why, Map::of);
      blobs = writer;
    }
    return writer;
  }

  /** Size that its files would have if they were finished now. */
  public long writtenBytes() {
    return table.estimatedSize() + (blobs == null ? 0 : blobs.estimatedSize());
  }

  /** Bytes of older blob files that it refers to. */
  public long inheritedBytes() {
    return inheritedBytes;
  }

  /**
   * Completes the files and opens them, and the cache gets the indexes. Their names are durable
   * only after {@link TableStore#syncNames}.
   *
   * @param ranges range deletions that belong to the table
   * @param coveredBytes size of the deeper tables that these delete
   * @param createdSeconds when its oldest data was flushed, in seconds since 1970
   */
  public TableFile finish(RangeDeletions ranges, long coveredBytes, long createdSeconds) {
    var plain = TableMetadata.of(number, table.finish(ranges), createdSeconds, coveredBytes);
    if (blobs != null) {
      var own = new BlobFileUsage(blobNumber, blobs.finish().fileBytes(), blobBytes, blobBytes);
      shares.put(blobNumber, own);
      files.put(blobNumber, store.openBlobs(own, why));
    }
    try {
      TableMetadata listed = slots.listIn(plain, file -> Objects.requireNonNull(shares.get(file)));
      return withIndexes(store.open(listed, files, why));
    } finally {
      TableFile own = files.remove(blobNumber);
      if (own != null) {
        own.release();
      }
    }
  }

  private TableFile withIndexes(TableFile opened) {
    try {
      opened.reader().keepIndexes(table.indexes(), why);
      return opened;
    } catch (RuntimeException | Error e) {
      opened.release();
      throw e;
    }
  }

  /** Gives up; the files go soon. */
  public void abandon() {
    try {
      store.abandon(number, table);
    } finally {
      if (blobs != null) {
        store.abandon(blobNumber, blobs);
      }
    }
  }
}
