package io.silkkv.engine.compaction;

import io.silkkv.engine.range.RangeUnion;
import io.silkkv.engine.version.LiveSequences;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.version.Version;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The compactions that range tombstones cause. Tables that they cover are dropped, which takes only
 * a manifest edit. A <em>purge</em> frees their heap, by compacting them into the level where they
 * are dropped. And one table keeps few of them: writing it takes a buffer for all, and a purge
 * frees nothing until its job ends. Pure functions.
 */
final class RangeTombstones {
  /** The heap of range tombstones at which an output ends, unless it is a job's only one. */
  static final long OUTPUT_BYTES = 1 << 20;

  /** The most that a merge within level 0 puts into its only output. */
  private static final long MERGED_BYTES = 4 * OUTPUT_BYTES;

  private RangeTombstones() {}

  /** Whether nobody can see anything of a table. After a split, that is half of a shard. */
  static boolean cover(TableMetadata table, RangeUnion ranges, LiveSequences live) {
    long deleted =
        ranges.isEmpty()
            ? 0
            : ranges.allDeletedAt(table.smallest(), table.largest(), table.largestSequence());
    return deleted > 0 && live.hides(deleted, table.smallestSequence());
  }

  /**
   * The tables to compact: the runs if they are due and cannot become one table, and in a purge
   * also the deeper tables that free the most.
   */
  static Stream<TableMetadata> toCompact(
      Version version, boolean purge, LiveSequences live, CompactionOptions options) {
    List<TableFile> runs = version.tables(0);
    boolean tooMany =
        runs.size() >= options.l0CompactionTrigger()
            && runs.stream().mapToLong(TableFile::rangeBytes).sum() > MERGED_BYTES;
    // Only the tombstones' own age counts: under steady writes, some entry is always too new.
    List<TableFile> free =
        version.tablesWithRanges().stream()
            .filter(table -> live.noneBelow(table.newestRange()))
            .toList();
    double mean = free.stream().mapToLong(TableFile::rangeBytes).average().orElse(0);
    return free.stream()
        .filter(
            table -> runs.contains(table) ? purge || tooMany : purge && table.rangeBytes() >= mean)
        .map(TableFile::metadata);
  }

  static Map<Long, Long> bytesByTable(Version version) {
    return version.tablesWithRanges().stream()
        .collect(Collectors.toMap(table -> table.metadata().number(), TableFile::rangeBytes));
  }

  /** Whether runs have few enough range tombstones to become one table. */
  static boolean fitOneTable(List<TableMetadata> runs, CompactionContext.TableFlags flags) {
    return runs.stream().mapToLong(run -> flags.rangeBytes().getOrDefault(run.number(), 0L)).sum()
        <= MERGED_BYTES;
  }
}
