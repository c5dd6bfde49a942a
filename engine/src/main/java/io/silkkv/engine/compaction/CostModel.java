package io.silkkv.engine.compaction;

import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.BlobFileUsage;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableMetadata;
import java.util.List;

/**
 * The cost model of compactions: weighs the space or the reads that a job saves against the bytes
 * that it rewrites. Pure functions of the {@link CompactionContext}.
 */
final class CostModel {
  /** What may be rewritten, under any load, to free a deleted byte. */
  private static final int REWRITTEN_PER_DELETED_BYTE = 2;

  /** What may be rewritten, on credit, for a dead entry that scans step over: a B-tree's page. */
  private static final int REWRITTEN_PER_DEAD_ENTRY = 4 << 10;

  /** Large values may replace as many below, which garbage collection has yet to free. */
  private static final int REFERRED_PER_REWRITTEN = 4;

  /** A job has its fsyncs however small it is: it counts as this part of a table at least. */
  private static final int MIN_COST_ONE_IN = 32;

  private final CompactionContext now;
  private final Levels levels;
  private final CompactionOptions options;

  CostModel(CompactionContext now, CompactionOptions options) {
    this.now = now;
    this.levels = now.levels();
    this.options = options;
  }

  /**
   * The space that comes back when runs are compacted into a lower level, before compression. They
   * are taken to replace as many bytes below, in blob files too.
   */
  static long spaceFreedBy(List<TableMetadata> runs) {
    return Levels.rawBytes(runs) + heldGarbage(runs);
  }

  /** What the tombstones of runs hide, before compression, if each deletes an entry below. */
  static double deleted(List<TableMetadata> runs, List<TableMetadata> below) {
    double deletions = (double) runs.stream().mapToLong(TableMetadata::deletions).sum();
    long entries = below.stream().mapToLong(TableMetadata::entries).sum();
    return Levels.rawBytes(below) * Math.min(1, deletions / Math.max(1, entries));
  }

  /** The garbage in the blob files of runs. No file is collected while level 0 refers to it. */
  static long heldGarbage(List<TableMetadata> runs) {
    return runs.stream()
        .flatMap(run -> run.blobs().stream())
        .mapToLong(BlobFileUsage::garbageBytes)
        .sum();
  }

  /**
   * How many times runs pay for their compaction into a lower level, at the node's price of space.
   * Large values count on both sides or on neither: the job moves none, but garbage collection
   * follows it.
   */
  double worthOfCompacting(Compaction job) {
    List<TableMetadata> below = job.rewritten();
    // Tombstones of keys that never were below free nothing, so they count only on credit.
    double deleted = isAffordable(job) ? deleted(job.inputs(), below) : 0;
    double ofData = (spaceFreedBy(job.inputs()) + deleted) / Math.max(1, Levels.rawBytes(below));
    double ofTables =
        (double) Levels.uncompressedBytes(job.inputs())
            / Math.max(1, Levels.uncompressedBytes(below));
    return Math.max(ofData, ofTables) / now.thresholds().runRatio();
  }

  /** Whether the engine's writes have earned a job that no limit demands. */
  boolean isAffordable(Compaction job) {
    return job.cost() <= now.thresholds().credit();
  }

  /** Whether a rewrite of all data is still affordable after a job. */
  boolean leavesReserve(Compaction job) {
    return job.cost() + CompactionCredit.rewriteCost(levels) <= now.thresholds().credit();
  }

  /** Whether a table should be compacted for the garbage under it. */
  boolean paysForGarbage(int level, TableMetadata table) {
    boolean seenByAll = now.live().noneBelow(table.largestSequence());
    if (level == Levels.LAST) {
      // Deletions got here only because a view was open.
      return table.hasDeletions() && seenByAll;
    }
    return (seenByAll && now.flags().garbage().contains(table.number()))
        || (table.isDense(options.tombstonePercent()) && tombstonesPay(level, table))
        || (!table.blobs().isEmpty() && largeValuesPay(level, table));
  }

  private boolean tombstonesPay(int level, TableMetadata table) {
    List<TableMetadata> overlapping = overlappingBelow(level, table);
    long rewritten =
        Levels.bytes(TableBounds.overlapping(levels, level, List.of(table)))
            + Levels.bytes(overlapping);
    long covered = table.ranges().coveredBytes();
    // A range that covers whole tables frees about half of the two at its ends as well.
    double freed =
        table.deletions() * Levels.meanEntryBytes(overlapping)
            + (covered == 0 ? 0 : covered + options.get(EngineOption.TARGET_FILE_BYTES));
    // Shorter scans free no space, so they must not take the last of it.
    double spare = Math.min(now.thresholds().credit() / 2, (double) now.diskSpace().bytes());
    return !options.weighsTombstones()
        || overlapping.isEmpty()
        || rewritten <= REWRITTEN_PER_DELETED_BYTE * freed
        || rewritten <= Math.min(spare, (double) REWRITTEN_PER_DEAD_ENTRY * table.deletions());
  }

  /**
   * Replaced values count as garbage only when a compaction has seen both keys, which may cost
   * little.
   */
  private boolean largeValuesPay(int level, TableMetadata table) {
    if (level == 0 && options.get(EngineOption.BLOB_MIN_BYTES) == 0) {
      // Its values return to the tables, which garbage collection does only on deeper levels.
      return true;
    }
    // No blob file is collected while level 0 refers to it, so there its garbage counts too.
    long referred =
        table.blobs().stream()
            .mapToLong(level == 0 ? BlobFileUsage::valueBytes : BlobFileUsage::liveBytes)
            .sum();
    long rewritten = table.fileBytes() + Levels.bytes(overlappingBelow(level, table));
    return referred
        >= REFERRED_PER_REWRITTEN
            * Math.max(rewritten, options.get(EngineOption.TARGET_FILE_BYTES) / MIN_COST_ONE_IN);
  }

  /** What a table overlaps on the first deeper level where it overlaps anything. */
  private List<TableMetadata> overlappingBelow(int level, TableMetadata table) {
    List<TableMetadata> overlapping = List.of();
    for (int deeper = level + 1; deeper < Levels.COUNT && overlapping.isEmpty(); deeper++) {
      overlapping = levels.overlapping(deeper, table.smallest(), table.largest());
    }
    return overlapping;
  }
}
