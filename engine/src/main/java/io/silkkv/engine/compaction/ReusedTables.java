package io.silkkv.engine.compaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.TableMetadata;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ingested tables of a merge that need no rewrite: other tables span their key range, but have
 * no key in it. Live writes on both sides of an ingest cause that in every flush. The other outputs
 * end before such a table and begin after it.
 */
final class ReusedTables {
  private ReusedTables() {}

  /**
   * Seeks in the tables that span each of them, so the caller holds no lock.
   *
   * @param from first key of the merge; null for the beginning
   * @param to first key after it; null for the end
   * @return in key order
   */
  static List<TableFile> of(CompactionJob job, @Nullable Slice from, @Nullable Slice to) {
    if (job.compaction().isRewrite() || !job.allRanges().isEmpty()) {
      return List.of();
    }
    List<TableFile> all = job.open(job.compaction().tables());
    IoClass why = job.place().why();
    return all.stream()
        .filter(table -> table.reader().isForIngest() && job.canMove(table))
        .filter(table -> from == null || table.metadata().smallest().compareTo(from) >= 0)
        .filter(table -> to == null || table.metadata().endsBefore(to))
        .filter(table -> all.stream().noneMatch(other -> hasKeyIn(other, table.metadata(), why)))
        .sorted(Comparator.comparing(table -> table.metadata().smallest()))
        .toList();
  }

  private static boolean hasKeyIn(TableFile other, TableMetadata table, IoClass why) {
    if (other.metadata().number() == table.number()
        || !other.metadata().overlaps(table.smallest(), table.largest())) {
      return false;
    }
    try (InternalIterator entries = other.iterator(why, false)) {
      entries.seek(table.smallest(), Long.MAX_VALUE);
      return entries.valid() && !table.endsBefore(entries.key());
    }
  }
}
