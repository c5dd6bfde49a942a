package io.silkkv.engine.compaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableMetadata;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A request to compact away all that lies outside a key range. Those keys are deleted already, so
 * it is enough to compact their tombstones, which drop the tables below them.
 *
 * @param untilSeconds the uptime at which it is given up
 */
record Trim(Slice start, Slice end, long untilSeconds, CompletableFuture<Void> over) {
  /** Its jobs may wait for disk space without limit. */
  static final long MAX_SECONDS = 60;

  /** The tables whose tombstones are still to be moved or dropped. */
  List<TableMetadata> tables(Levels levels) {
    return levels.byLevel().stream()
        .flatMap(List::stream)
        .filter(TableMetadata::hasDeletions)
        .filter(table -> table.smallest().compareTo(start) < 0 || !table.endsBefore(end))
        .toList();
  }
}
