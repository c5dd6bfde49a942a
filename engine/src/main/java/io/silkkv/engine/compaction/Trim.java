package io.silkkv.engine.compaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableMetadata;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * A wish that no table reach beyond a key range. What lies outside is deleted, so it is enough to
 * move the tombstones down: they take the tables below them along.
 *
 * @param untilSeconds the uptime at which it is given up
 */
record Trim(Slice start, Slice end, long untilSeconds, CompletableFuture<Void> over) {
  /** Numbers of the tables whose tombstones are still to be moved or dropped. */
  Set<Long> tables(Levels levels) {
    return levels.byLevel().stream()
        .flatMap(List::stream)
        .filter(
            table ->
                table.hasDeletions()
                    && (table.smallest().compareTo(start) < 0 || !table.endsBefore(end)))
        .map(TableMetadata::number)
        .collect(Collectors.toSet());
  }
}
