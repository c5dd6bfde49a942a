package io.silkkv.engine.compaction;

import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveBlobFiles;
import io.silkkv.engine.version.TableMetadata;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Estimates the compaction debt: the bytes that compactions must still write to bring a tree into
 * its target shape. The excess of each level moves to the next, rewrites what it overlaps there,
 * and may cause an excess in turn. Garbage in blob files adds to it. 0 means that no level is due
 * for its size.
 *
 * <p>Runs that wait on level 0 within the {@link SpaceBudget} are no debt. Once they are due, each
 * table beyond the newest few counts by itself. A new base level, whose target starts where the old
 * one's was, adds nothing.
 */
public final class CompactionDebt {
  /**
   * The part of the deepest level that all others and the garbage of blob files may hold in a quiet
   * engine.
   */
  private static final int QUIET_ONE_IN = 10;

  private CompactionDebt() {}

  /**
   * Bytes still to be written, if level 0 is due from a {@link
   * CompactionContext.Thresholds#runRatio}.
   */
  static long bytes(Levels levels, double runRatio, CompactionOptions options) {
    LevelTargets targets = LevelTargets.of(levels, options);
    Compaction next =
        CompactionPolicy.ofLevelZero(CompactionContext.of(levels, runRatio), options).orElse(null);
    int level = targets.baseLevel();
    double carried = 0;
    double debt = 0;
    if (next != null && next.isRewrite()) {
      debt = (double) next.bytes();
    } else if (next != null) {
      double excess = (double) levelZeroExcess(levels.tables(0), options);
      double below = (double) Levels.bytes(LevelZeroJobs.mergedWith(levels, options));
      debt = excess * (1 + below / levels.bytes(0));
      carried = next.outputLevel() == Levels.LAST ? 0 : excess;
    }
    // Runs are compacted together, without rewriting each other.
    for (; level < AppendedRuns.bottom(targets, options); level++) {
      carried += levels.bytes(level);
    }
    for (; level < Levels.LAST; level++) {
      double size = levels.bytes(level) + carried;
      carried = Math.max(0, size - targets.bytes(level));
      if (carried > 0) {
        debt += carried * (1 + levels.bytes(level + 1) / size);
      }
    }
    return (long) debt + BlobGcJobs.debtBytes(levels);
  }

  /** Bytes that should be compacted when the engine is quiet: they may all be on the disk twice. */
  public static long idleBytes(Levels levels) {
    int deepest = deepest(levels);
    if (deepest == 0) {
      // One table alone has each key once.
      return levels.tables(0).size() < 2 ? 0 : levels.dataBytes(0);
    }
    long upper = IntStream.range(0, deepest).mapToLong(levels::dataBytes).sum();
    long tolerated =
        levels.dataBytes(deepest) / QUIET_ONE_IN - LiveBlobFiles.of(levels).garbageBytes();
    return Math.max(0, upper - Math.max(0, tolerated));
  }

  /** The level that holds most of those bytes. */
  static int fullestUpperLevel(Levels levels) {
    return IntStream.range(0, deepest(levels))
        .reduce(0, (max, next) -> levels.dataBytes(next) > levels.dataBytes(max) ? next : max);
  }

  private static int deepest(Levels levels) {
    return IntStream.range(0, Levels.COUNT)
        .reduce(0, (found, level) -> levels.tables(level).isEmpty() ? found : level);
  }

  /** Bytes of the tables that are more than may wait: beyond the newest few that start no merge. */
  private static long levelZeroExcess(List<TableMetadata> newestFirst, CompactionOptions options) {
    long excess = 0;
    long waiting = 0;
    for (int i = 0; i < newestFirst.size(); i++) {
      long bytes = newestFirst.get(i).fileBytes();
      waiting += bytes;
      boolean mayWait =
          i == 0
              || (i < options.l0CompactionTrigger() - 1
                  && waiting <= options.get(EngineOption.LEVEL_BASE_BYTES));
      excess += mayWait ? 0 : bytes;
    }
    return excess;
  }
}
