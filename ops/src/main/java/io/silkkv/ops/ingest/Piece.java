package io.silkkv.ops.ingest;

import io.silkkv.v1.IngestTable;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The unit of an ingest: the SST file and key range that one log entry commits.
 *
 * @param range contains the table
 * @param clears whether all other keys of the range are deleted
 * @param table null when the range has no records
 */
record Piece(UUID id, KeyRange range, boolean clears, @Nullable Table table) {
  /** Whether it only gives the shard of its range the floor for versions. */
  boolean changesNoKey() {
    return !clears && table == null;
  }

  /**
   * @param recordBytes of its keys and values
   */
  record Table(Path file, IngestTable summary, long recordBytes) {}
}
