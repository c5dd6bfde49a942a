package io.silkkv.engine.compaction;

import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.BlobShare;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableMetadata;
import java.util.List;

/**
 * Weighs what a job gains against the bytes that it moves. Pure functions of the {@link Situation}.
 */
final class Gain {
  /** What may be rewritten, under any load, to free a deleted byte. */
  private static final int REWRITTEN_PER_DELETED_BYTE = 2;

  /** What may be rewritten, on credit, for a dead entry that scans step over: a B-tree's page. */
  private static final int REWRITTEN_PER_DEAD_ENTRY = 4 << 10;

  /** Large values may replace as many below, which a drain has yet to free. */
  private static final int REFERRED_PER_REWRITTEN = 4;

  /** A job has its fsyncs however small it is: it counts as this part of a table at least. */
  private static final int LEAST_COST_ONE_IN = 32;

  private final Situation now;
  private final Levels levels;
  private final CompactionOptions options;

  Gain(Situation now, CompactionOptions options) {
    this.now = now;
    this.levels = now.levels();
    this.options = options;
  }

  /**
   * The space that comes back when runs go down, before compression. They are taken to replace as
   * many bytes below, in blob files too.
   */
  static long ofMovingDown(List<TableMetadata> runs) {
    return Levels.rawBytes(runs) + heldGarbage(runs);
  }

  /** What the tombstones of runs hide, before compression, if each deletes an entry below. */
  static double deleted(List<TableMetadata> runs, List<TableMetadata> below) {
    double deletions = (double) runs.stream().mapToLong(TableMetadata::deletions).sum();
    long entries = below.stream().mapToLong(TableMetadata::entries).sum();
    return Levels.rawBytes(below) * Math.min(1, deletions / Math.max(1, entries));
  }

  /** The garbage in the blob files of runs. No file is drained while level 0 refers to it. */
  static long heldGarbage(List<TableMetadata> runs) {
    return runs.stream()
        .flatMap(run -> run.blobs().stream())
        .mapToLong(BlobShare::garbageBytes)
        .sum();
  }

  /**
   * How many times runs pay for going down, at the node's price of space. Large values count on
   * both sides or on neither: the job moves none, but a drain follows it.
   */
  double worthOfMovingDown(Compaction job) {
    List<TableMetadata> below = job.rewritten();
    // Tombstones of keys that never were below free nothing, so they count only on credit.
    double deleted = isAffordable(job) ? deleted(job.inputs(), below) : 0;
    double ofData = (ofMovingDown(job.inputs()) + deleted) / Math.max(1, Levels.rawBytes(below));
    double ofTables =
        (double) Levels.uncompressedBytes(job.inputs())
            / Math.max(1, Levels.uncompressedBytes(below));
    return Math.max(ofData, ofTables) / now.terms().runRatio();
  }

  /** Whether the engine's writes have earned a job that no limit demands. */
  boolean isAffordable(Compaction job) {
    return job.cost() <= now.terms().credit();
  }

  /** Whether a rewrite of all data is still affordable after a job. */
  boolean leavesSavings(Compaction job) {
    return job.cost() + Economy.rewriteCost(levels) <= now.terms().credit();
  }

  /** Whether a table should move down for the garbage under it. */
  boolean paysForGarbage(int level, TableMetadata table) {
    boolean seenByAll = now.live().noneBelow(table.largestSequence());
    if (level == Levels.LAST) {
      // Deletions got here only because a view was open.
      return table.hasDeletions() && seenByAll;
    }
    return (seenByAll && now.marks().garbage().contains(table.number()))
        || (table.isDense(options.tombstonePercent()) && tombstonesPay(level, table))
        || (!table.blobs().isEmpty() && largeValuesPay(level, table));
  }

  private boolean tombstonesPay(int level, TableMetadata table) {
    List<TableMetadata> met = metBelow(level, table);
    long rewritten = Levels.bytes(KeyRange.met(levels, level, List.of(table))) + Levels.bytes(met);
    long covered = table.ranges().coveredBytes();
    // A range that covers whole tables frees about half of the two at its ends as well.
    double freed =
        table.deletions() * Levels.meanEntryBytes(met)
            + (covered == 0 ? 0 : covered + options.get(EngineOption.TARGET_FILE_BYTES));
    // Shorter scans free no space, so they must not take the last of it.
    double spare = Math.min(now.terms().credit() / 2, (double) now.room().bytes());
    return !options.weighsTombstones()
        || met.isEmpty()
        || rewritten <= REWRITTEN_PER_DELETED_BYTE * freed
        || rewritten <= Math.min(spare, (double) REWRITTEN_PER_DEAD_ENTRY * table.deletions());
  }

  /** Replaced values count as garbage only when the keys have met, which may cost little. */
  private boolean largeValuesPay(int level, TableMetadata table) {
    if (level == 0 && options.get(EngineOption.BLOB_MIN_BYTES) == 0) {
      // Its values return to the tables, which a drain does only on deeper levels.
      return true;
    }
    // No blob file is drained while level 0 refers to it, so there its garbage counts too.
    long referred =
        table.blobs().stream()
            .mapToLong(level == 0 ? BlobShare::valueBytes : BlobShare::liveBytes)
            .sum();
    long rewritten = table.fileBytes() + Levels.bytes(metBelow(level, table));
    return referred
        >= REFERRED_PER_REWRITTEN
            * Math.max(rewritten, options.get(EngineOption.TARGET_FILE_BYTES) / LEAST_COST_ONE_IN);
  }

  /** What a table meets on the first deeper level where it meets any. */
  private List<TableMetadata> metBelow(int level, TableMetadata table) {
    List<TableMetadata> met = List.of();
    for (int deeper = level + 1; deeper < Levels.COUNT && met.isEmpty(); deeper++) {
      met = levels.overlapping(deeper, table.smallest(), table.largest());
    }
    return met;
  }
}
