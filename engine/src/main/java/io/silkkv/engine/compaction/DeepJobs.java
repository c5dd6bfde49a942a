package io.silkkv.engine.compaction;

import io.silkkv.engine.compaction.Compaction.Reason;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableMetadata;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The jobs that are possible below level 0. {@link CompactionPolicy} says which are due. Tables of
 * jobs under way are left alone, and ranges that they write to, so jobs can run side by side. Pure
 * functions of the {@link CompactionContext}.
 */
final class DeepJobs {
  private final CompactionContext now;
  private final Levels levels;
  private final CompactionOptions options;
  private final Set<Long> busy;

  DeepJobs(CompactionContext now, CompactionOptions options) {
    this.now = now;
    this.levels = now.levels();
    this.options = options;
    this.busy = now.busy();
  }

  /** The size of a level. Tables that are being compacted do not count. */
  long idleBytes(int level) {
    return Levels.bytes(levels.tables(level).stream().filter(this::isIdle).toList());
  }

  private boolean isIdle(TableMetadata table) {
    return !busy.contains(table.number());
  }

  /** Drops the covered tables of the deepest level that has any, level 0 included. */
  Optional<Compaction> covered() {
    for (int level = Levels.LAST; level >= 0; level--) {
      List<TableMetadata> tables =
          levels.tables(level).stream()
              .filter(table -> now.flags().covered().contains(table.number()) && isIdle(table))
              .toList();
      if (!tables.isEmpty()) {
        return Optional.of(new Compaction(levels, level, level, tables, List.of(), Reason.COVERED));
      }
    }
    return Optional.empty();
  }

  /** The cheapest job that makes a level smaller and can start. */
  Optional<Compaction> shrink(int level, Reason reason) {
    AppendedRuns runs = new AppendedRuns(now, options);
    return runs.include(level) ? runs.jobs().findFirst() : cheapest(level, table -> true, reason);
  }

  /**
   * Compacts the table that overlaps the fewest bytes of the next level for its own size, among
   * those that pass a test. A table of the last level is written anew.
   */
  Optional<Compaction> cheapest(int level, Predicate<TableMetadata> wanted, Reason reason) {
    return levels.tables(level).stream()
        .filter(this::isIdle)
        .filter(wanted)
        .map(table -> Compaction.toNextLevel(levels, level, List.of(table), reason))
        .sorted(Comparator.comparingDouble(DeepJobs::rewrittenPerByte))
        .filter(now::allows)
        .findFirst()
        .map(this::grown);
  }

  /** Each deletion makes a table count as larger, by what it will remove further down. */
  private static double rewrittenPerByte(Compaction job) {
    TableMetadata table = job.inputs().get(0);
    double perEntry = (double) table.fileBytes() / Math.max(1, table.entries());
    return Levels.bytes(job.overlapped())
        / (table.dataBytes() + 2 * perEntry * table.deletions() + table.ranges().coveredBytes());
  }

  /**
   * With neighbours that overlap nothing more of the next level, as far as the job stays bounded.
   */
  private Compaction grown(Compaction job) {
    if (job.overlapped().isEmpty()) {
      return job;
    }
    List<TableMetadata> near = TableBounds.overlapping(levels, job.level(), job.overlapped());
    if (near.size() <= job.inputs().size()) {
      return job;
    }
    Compaction larger = Compaction.toNextLevel(levels, job.level(), near, job.reason());
    boolean free = larger.overlapped().size() == job.overlapped().size();
    return free && larger.bytes() <= options.get(EngineOption.MAX_JOB_BYTES) && now.allows(larger)
        ? larger
        : job;
  }
}
