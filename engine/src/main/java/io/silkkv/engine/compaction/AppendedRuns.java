package io.silkkv.engine.compaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.compaction.Compaction.Reason;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableMetadata;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Sorted runs on the levels that a tree does not need for its size, after PebblesDB (Raju et al.,
 * SOSP 2017). While deeper compactions are behind in a peak, level 0 goes to the empty level above
 * the base level and rewrites nothing. A deeper job, which gets what the peak leaves, merges all
 * runs of a key range at once, so the level below them is rewritten once for all. Tables then sink
 * into the range that it has cleared, which frees the upper levels for new runs.
 *
 * <p>The tree stays an ordinary one, so every release reads it, and compacts it level by level. So
 * does this one while a table is damaged. A pure function of the {@link CompactionContext}.
 */
final class AppendedRuns {
  private final CompactionContext now;
  private final Levels levels;
  private final CompactionOptions options;
  private final LevelTargets targets;

  /** The levels of the newest run and of the oldest; the same when none was appended. */
  private final int top;

  private final int bottom;

  AppendedRuns(CompactionContext now, CompactionOptions options) {
    this.now = now;
    this.levels = now.levels();
    this.options = options;
    this.targets = LevelTargets.of(levels, options);
    this.top = targets.baseLevel();
    this.bottom = now.damaged().isEmpty() ? bottom(targets, options) : top;
  }

  /** The level down to which runs are merged at once; the base level when there are none. */
  static int bottom(LevelTargets targets, CompactionOptions options) {
    return options.get(EngineOption.MAX_APPENDED_RUNS) == 0 || targets.firstNeeded() == Levels.LAST
        ? targets.baseLevel()
        : targets.firstNeeded();
  }

  /** Where tables of level 0 should go: to the base level, or to the one above as a new run. */
  int levelFor(List<TableMetadata> inputs) {
    long rewritten = Levels.bytes(TableBounds.overlapping(levels, top, inputs));
    long piled = IntStream.rangeClosed(top, bottom).mapToLong(levels::bytes).sum();
    boolean appends =
        canAppend()
            && piled > targets.bytes(bottom)
            && rewritten >= options.get(EngineOption.LEVEL_BASE_BYTES) / 2;
    return appends ? top - 1 : top;
  }

  private boolean canAppend() {
    return top > 1
        && bottom == targets.firstNeeded()
        && bottom < Levels.LAST
        && bottom - top < options.get(EngineOption.MAX_APPENDED_RUNS)
        && now.is(CompactionContext.Load.PEAK)
        && now.damaged().isEmpty();
  }

  /** Whether a level lies above the oldest run, so that all its tables are due. */
  boolean isAppended(int level) {
    return level >= top && level < bottom;
  }

  /** Whether a level is one of several runs, which {@link #jobs} compacts. */
  boolean include(int level) {
    return top < bottom && level >= top && level <= bottom;
  }

  /**
   * Jobs that can be started: moves first, then the merges that rewrite least for what they move.
   */
  Stream<Compaction> jobs() {
    Stream<Compaction> merges =
        IntStream.rangeClosed(top, bottom)
            .boxed()
            .flatMap(level -> levels.tables(level).stream().map(seed -> merge(level, seed)))
            .sorted(
                Comparator.comparingDouble(
                    job -> (double) Levels.bytes(job.overlapped()) / job.bytes()));
    return Stream.concat(sinks(), merges.filter(now::allows));
  }

  /** Moves that can be started. They cost a manifest edit, and spare level 0 a rewrite. */
  Stream<Compaction> sinks() {
    return IntStream.range(top, bottom).boxed().flatMap(this::sink).filter(now::allows);
  }

  private Stream<Compaction> sink(int level) {
    Set<Long> busy = now.busy();
    List<TableMetadata> free =
        levels.tables(level).stream()
            .filter(table -> !busy.contains(table.number()))
            .filter(table -> TableBounds.overlapping(levels, level + 1, List.of(table)).isEmpty())
            .toList();
    return free.isEmpty()
        ? Stream.empty()
        : Stream.of(new Compaction(levels, level, level + 1, free, List.of(), Reason.SINK));
  }

  /**
   * A table with all that lies below it in the runs, which is older and so cannot stay above the
   * result; and with what lies above, as far as it makes the range no wider.
   */
  private Compaction merge(int level, TableMetadata seed) {
    List<TableMetadata> needed = new ArrayList<>(List.of(seed));
    for (int below = level + 1; below <= bottom; below++) {
      needed.addAll(TableBounds.overlapping(levels, below, needed));
    }
    Slice from = TableBounds.smallest(needed);
    Slice to = TableBounds.largest(needed);
    List<TableMetadata> taken = new ArrayList<>();
    List<List<TableMetadata>> byLevel = new ArrayList<>();
    for (int at = top; at <= bottom; at++) {
      List<TableMetadata> under =
          taken.isEmpty() ? List.of() : TableBounds.overlapping(levels, at, taken);
      List<TableMetadata> run =
          levels.tables(at).stream()
              .filter(table -> under.contains(table) || TableBounds.isWithin(table, from, to))
              .toList();
      taken.addAll(run);
      if (!taken.isEmpty()) {
        byLevel.add(run);
      }
    }
    return new Compaction(
        levels,
        bottom + 1 - byLevel.size(),
        bottom + 1,
        byLevel.get(0),
        byLevel.subList(1, byLevel.size()),
        TableBounds.overlapping(levels, bottom + 1, taken),
        Reason.SIZE,
        Set.of());
  }
}
