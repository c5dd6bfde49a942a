package io.silkkv.engine.compaction;

import io.silkkv.engine.range.RangeUnion;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveSequences;
import io.silkkv.engine.version.TableMetadata;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds tables whose keys range tombstones have all deleted. Dropping them takes only a manifest
 * edit, so they need not wait for a compaction to reach them. After a split they are half of a
 * shard, and every checkpoint would carry them.
 */
final class CoveredTables {
  private CoveredTables() {}

  /** Whether nobody can see anything of a table. */
  static boolean isCovered(TableMetadata table, RangeUnion ranges, LiveSequences live) {
    long deleted =
        ranges.isEmpty()
            ? 0
            : ranges.allDeletedAt(table.smallest(), table.largest(), table.largestSequence());
    return deleted > 0 && live.hides(deleted, table.smallestSequence());
  }

  /**
   * The job that drops those of one level.
   *
   * @param ranges of all tables of the tree
   */
  static Optional<Compaction> pick(Situation now, RangeUnion ranges) {
    Set<Long> busy = ranges.isEmpty() ? Set.of() : now.busy();
    for (int level = Levels.LAST; level >= 0 && !ranges.isEmpty(); level--) {
      List<TableMetadata> covered =
          now.levels().tables(level).stream()
              .filter(table -> !busy.contains(table.number()))
              .filter(table -> isCovered(table, ranges, now.live()))
              .toList();
      if (!covered.isEmpty()) {
        return Optional.of(
            new Compaction(
                now.levels(), level, level, covered, List.of(), Compaction.Reason.COVERED));
      }
    }
    return Optional.empty();
  }
}
