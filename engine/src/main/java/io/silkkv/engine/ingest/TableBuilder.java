package io.silkkv.engine.ingest;

import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.PrefixRule;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.ValueKind;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.sstable.SSTableOptions;
import io.silkkv.engine.sstable.SSTableWriter;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Writes a table for {@link io.silkkv.engine.api.StorageEngine#ingest}. It is compressed like the
 * last level, so that it can move there without a rewrite. Write errors are thrown as {@link
 * io.silkkv.engine.api.EngineIoException}. Not thread-safe.
 */
public final class TableBuilder implements AutoCloseable {
  private static final SSTableOptions LAYOUT =
      new SSTableOptions(4 << 10, 16, 10, Compression.ZSTD, 0, PrefixRule.NONE);

  private final SSTableWriter writer;
  private final EntryChecksum checksum = new EntryChecksum();

  /**
   * @param file does not exist yet
   */
  public TableBuilder(FileSystem files, Path file) throws IOException {
    this.writer =
        SSTableWriter.forIngest(files.create(file, IoClass.TRANSFER), file.toString(), LAYOUT);
  }

  /**
   * Appends a key. The arrays behind the slices may be reused afterwards.
   *
   * @throws IllegalArgumentException unless it is larger than the key before
   */
  public void add(Slice key, Slice value) {
    writer.add(key, 0, ValueKind.PUT, value);
    checksum.add(key, value);
  }

  /** About the size that the file would have if it were finished now. */
  public long bytes() {
    return writer.estimatedSize();
  }

  /**
   * Completes, fsyncs and closes the file.
   *
   * @throws IllegalStateException when no key was added
   */
  public TableSummary finish() {
    return checksum.summary(writer.finish());
  }

  /** The caller deletes a file that was not finished. */
  @Override
  public void close() {
    writer.abandon();
  }
}
