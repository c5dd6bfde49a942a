package io.silkkv.engine.ingest;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.cache.BlockCache;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.sstable.SSTableProperties;
import io.silkkv.engine.sstable.SSTableReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BiConsumer;

/** Reads and verifies what a {@link TableBuilder} wrote. */
public final class BuiltTable {
  private BuiltTable() {}

  /**
   * Reads every byte as class TRANSFER, and checks checksums, order, indexes and filters.
   *
   * @param entries shown each key and value in order, valid during the call
   * @throws CorruptionException when the file is damaged or was not built for an ingest
   */
  @CanIgnoreReturnValue
  public static TableSummary read(FileSystem files, Path file, BiConsumer<Slice, Slice> entries)
      throws IOException {
    // Leaves the end of the file in the page cache, so that its ingest need not wait for the disk.
    open(files.open(file), file).close();
    try (SSTableReader reader = open(files.openUncached(file), file)) {
      SSTableProperties table = reader.properties();
      if (!reader.isForIngest()
          || table.largestSequence() != 0
          || table.deletions() != 0
          || !table.ranges().isEmpty()) {
        throw new CorruptionException(file.toString(), -1, "it was not built for an ingest");
      }
      EntryChecksum checksum = new EntryChecksum();
      reader.verify(IoClass.TRANSFER, entries.andThen(checksum::add));
      return checksum.summary(table);
    }
  }

  private static SSTableReader open(ReadableFile file, Path name) {
    BlockCache cache = new BlockCache(0);
    return SSTableReader.open(file, name.toString(), cache.newId(), cache, IoClass.TRANSFER);
  }
}
