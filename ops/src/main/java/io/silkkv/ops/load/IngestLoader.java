package io.silkkv.ops.load;

import io.silkkv.ops.base.UserFiles;
import io.silkkv.ops.ingest.Ingester;
import io.silkkv.ops.ingest.SortedRecords;
import io.silkkv.ops.ingest.SplitKeySampler;
import io.silkkv.router.Limits;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Loads a file in two steps: sorts all of it, then ingests it. So a bad line stops the load before
 * anything is stored. For one thread, but any may ask for {@link #records}.
 */
public final class IngestLoader implements Closeable {
  private static final int PACE_BYTES = 256 << 10;

  private final Ingester ingester;
  private final SplitKeySampler cuts;
  private final SortedRecords sorter;
  private final AtomicLong records = new AtomicLong();
  private final long bytesPerSecond;
  private final LongSupplier nanoClock;
  private long pacedAt;
  private long recordBytes;
  private int unpaced;

  /**
   * @param ingester is not closed
   * @param cuts notified of each record
   * @param scratch needs space for all records
   * @param bytesPerSecond limits each of the two steps
   */
  public IngestLoader(
      Ingester ingester,
      SplitKeySampler cuts,
      Path scratch,
      long bytesPerSecond,
      LongSupplier nanoClock) {
    this.bytesPerSecond = bytesPerSecond;
    this.nanoClock = nanoClock;
    this.pacedAt = nanoClock.getAsLong();
    this.ingester = ingester;
    this.cuts = cuts;
    this.sorter = new SortedRecords(scratch, SortedRecords.MEMORY_BYTES);
  }

  /**
   * Reads a file to its end.
   *
   * @param file its name, for messages
   * @param onUnreadable throws to stop the load
   * @throws IOException for a failure of the scratch directory
   */
  public BulkLoader.Totals sort(
      Path file, LoadReader reader, Consumer<LoadLine.Unreadable> onUnreadable) throws IOException {
    long lines = 0;
    long skipped = 0;
    for (LoadLine line = next(reader, file); line != null; line = next(reader, file)) {
      lines = line.number();
      if (line instanceof LoadLine.Entry entry) {
        sorter.put(entry.key(), entry.value());
        cuts.add(entry.key(), entry.key().length + entry.value().length);
        pace(entry.key().length + entry.value().length);
        records.incrementAndGet();
        recordBytes += entry.key().length + entry.value().length;
      } else if (line instanceof LoadLine.Unreadable bad) {
        onUnreadable.accept(bad);
        skipped++;
      }
    }
    return new BulkLoader.Totals(lines, records(), skipped, 0);
  }

  private @Nullable LoadLine next(LoadReader reader, Path file) {
    try {
      LoadLine line = reader.next();
      return line instanceof LoadLine.Entry entry ? withinLimits(entry) : line;
    } catch (IOException e) {
      throw UserFiles.unreadable("load file", file, e);
    }
  }

  /**
   * Refuses what a put would, in a cluster whose limits are below the reader's, and what no SST
   * file can bring.
   */
  private LoadLine withinLimits(LoadLine.Entry entry) {
    if (entry.expiry() != null) {
      return new LoadLine.Unreadable(
          entry.number(), "it has a TTL, which only a load without --ingest can set");
    }
    Limits limits = ingester.limits();
    try {
      LoadReader.checkSize("key", entry.key(), limits.keyBytes());
      int rest = limits.batchBytes() - Limits.ITEM_BYTES - entry.key().length;
      LoadReader.checkSize("value", entry.value(), Math.min(limits.valueBytes(), rest));
      return entry;
    } catch (UnreadableLineException e) {
      return new LoadLine.Unreadable(entry.number(), String.valueOf(e.getMessage()));
    }
  }

  /** Records read so far, repeated keys included. */
  public long records() {
    return records.get();
  }

  /** Bytes of their keys and values. */
  public long recordBytes() {
    return recordBytes;
  }

  /** Of the records read so far. */
  public SplitKeySampler cuts() {
    return cuts;
  }

  /** Returns when all that was sorted is committed. */
  public void ingest() throws IOException, InterruptedException {
    SortedRecords.Cursor sorted = sorter.sorted();
    while (sorted.next()) {
      pace(sorted.addTo(ingester));
    }
    ingester.finish();
  }

  private void pace(int bytes) {
    unpaced += bytes;
    if (unpaced >= PACE_BYTES) {
      long due = pacedAt + TimeUnit.SECONDS.toNanos(unpaced) / bytesPerSecond;
      LockSupport.parkNanos(due - nanoClock.getAsLong());
      pacedAt = nanoClock.getAsLong();
      unpaced = 0;
    }
  }

  @Override
  public void close() throws IOException {
    sorter.close();
  }
}
