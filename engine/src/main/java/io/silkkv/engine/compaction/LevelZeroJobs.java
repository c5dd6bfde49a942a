package io.silkkv.engine.compaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.compaction.Compaction.Reason;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The jobs that are possible on level 0, where each table is a sorted run: the oldest runs are
 * compacted into a lower level, or the newest are merged with each other. {@link CompactionPolicy}
 * says which are due. Pure functions of the {@link CompactionContext}.
 */
final class LevelZeroJobs {
  /** The size up to which a tree is small, in sizes of the base level. */
  private static final int SMALL_TREE_BASES = 4;

  /**
   * A merge stops adding runs at this part of the size at which level 0 is compacted into a lower
   * level. A larger one would come shortly before that compaction, and only delay it.
   */
  private static final int LARGEST_RUN_ONE_IN = 3;

  /** A run, with the runs that must be compacted with it, newest first. */
  record Group(TableMetadata seed, List<TableMetadata> runs) {}

  private final CompactionContext now;
  private final Levels levels;
  private final CompactionOptions options;
  private final Set<Long> busy;

  LevelZeroJobs(CompactionContext now, CompactionOptions options) {
    this.now = now;
    this.levels = now.levels();
    this.options = options;
    this.busy = now.busy();
  }

  /** In a small tree, a level between level 0 and the last would cost space and save nothing. */
  static boolean isSmall(Levels levels, CompactionOptions options) {
    return options.isTiered()
        && (levels.tableBytes() - levels.bytes(0)) / SMALL_TREE_BASES
            <= options.get(EngineOption.LEVEL_BASE_BYTES);
  }

  /** The tables that level 0 is merged with, if its keys are spread over the whole tree. */
  static List<TableMetadata> mergedWith(Levels levels, CompactionOptions options) {
    return isSmall(levels, options)
        ? levels.byLevel().stream().skip(1).flatMap(List::stream).toList()
        : levels.tables(LevelTargets.of(levels, options).baseLevel());
  }

  /** The runs that no job has. */
  List<TableMetadata> idle() {
    return levels.tables(0).stream().filter(run -> !busy.contains(run.number())).toList();
  }

  /**
   * What can be compacted into a lower level, the oldest first. Some may conflict with jobs under
   * way.
   */
  List<Group> groups() {
    List<Group> groups = new ArrayList<>();
    // What is older than a damaged table can be compacted without it; what is newer, unless they
    // overlap.
    for (List<TableMetadata> window : List.of(oldest(true), oldest(false))) {
      for (int i = window.size() - 1; i >= 0; i--) {
        Group group =
            new Group(window.get(i), withAllOverlapping(window, window.subList(i, i + 1)));
        if (!busy.contains(group.seed.number()) && !groups.contains(group)) {
          groups.add(group);
        }
      }
    }
    return groups;
  }

  /**
   * The oldest runs, newest first: in a large tree, as many idle ones as would start a job by their
   * number and fill the base level by their size. Newer runs stay above the result. They also stay
   * while a job is half done, because with them it would begin at the first key again, unless
   * somebody waits for them.
   *
   * @param olderThanDamage whether it ends before the first damaged table too
   */
  private List<TableMetadata> oldest(boolean olderThanDamage) {
    List<TableMetadata> newestFirst = levels.tables(0);
    long max =
        isSmall(levels, options) ? Long.MAX_VALUE : options.get(EngineOption.LEVEL_BASE_BYTES);
    int newestBegun = (int) newestFirst.stream().takeWhile(run -> !isBegun(run)).count();
    boolean goesOn =
        newestBegun < newestFirst.size()
            && now.damaged().isEmpty()
            && now.flags().awaited().isEmpty();
    int first = goesOn ? newestBegun : 0;
    int from = newestFirst.size();
    int count = 0;
    long bytes = 0;
    while (from > first && (count < options.l0CompactionTrigger() || bytes < max)) {
      TableMetadata next = newestFirst.get(from - 1);
      if (isMerging(next) || (olderThanDamage && now.damaged().contains(next.number()))) {
        break;
      }
      from--;
      if (!busy.contains(next.number())) {
        count++;
        bytes += next.fileBytes();
      }
    }
    return newestFirst.subList(from, newestFirst.size());
  }

  boolean isBegun(TableMetadata run) {
    return now.flags().begun().contains(run.number());
  }

  private boolean isMerging(TableMetadata run) {
    return now.running().stream()
        .anyMatch(other -> !other.leavesLevelZero() && other.job().inputs().contains(run));
  }

  /**
   * Runs with all that they overlap, directly or through others. Older ones must come along, or the
   * result would lie below them; newer ones of the window come because they are at hand.
   */
  private static List<TableMetadata> withAllOverlapping(
      List<TableMetadata> window, List<TableMetadata> runs) {
    Slice first = TableBounds.smallest(runs);
    Slice last = TableBounds.largest(runs);
    List<TableMetadata> more = window.stream().filter(run -> run.overlaps(first, last)).toList();
    return more.size() > runs.size() ? withAllOverlapping(window, more) : more;
  }

  /**
   * Compacts a group into the deepest level that suits it, together with the runs that overlap only
   * tables which it rewrites anyway. Sorted keys make such runs, and none of them alone is worth
   * the rewrite.
   */
  Compaction levelZeroJob(Group group, Reason reason) {
    Compaction job = toDeepestLevel(group.runs, reason);
    List<TableMetadata> below = job.rewritten();
    if (below.isEmpty() || !now.damaged().isEmpty()) {
      return job;
    }
    List<TableMetadata> window = oldest(false);
    Slice from = job.smallest();
    Slice to = job.largest();
    List<TableMetadata> within =
        window.stream().filter(run -> TableBounds.isWithin(run, from, to)).toList();
    Compaction wider = toDeepestLevel(withAllOverlapping(window, within), reason);
    return wider.rewritten().size() == below.size() && now.allows(wider) ? wider : job;
  }

  private Compaction toDeepestLevel(List<TableMetadata> runs, Reason reason) {
    return isSmall(levels, options) && now.damaged().isEmpty()
        ? Compaction.toLastLevel(levels, runs, reason)
        : toBase(runs, reason);
  }

  /**
   * A damaged table of the base level cannot be merged with. Then the result stays on the level
   * above it, which is the base level from then on.
   */
  Compaction toBase(List<TableMetadata> runs, Reason reason) {
    int base = new AppendedRuns(now, options).levelFor(runs);
    List<TableMetadata> overlapped = TableBounds.overlapping(levels, base, runs);
    if (base > 1 && overlapped.stream().anyMatch(t -> now.damaged().contains(t.number()))) {
      base--;
      overlapped = TableBounds.overlapping(levels, base, runs);
    }
    return new Compaction(levels, 0, base, runs, overlapped, reason);
  }

  /**
   * Merges the newest runs, if there are so many: up to one that is larger than all of those
   * together. So sizes grow geometrically, and a byte is rewritten once or twice on level 0. The
   * result fits on the disk, and has few range tombstones.
   *
   * @param spared how many of the oldest idle runs are left to a job that compacts them into a
   *     lower level
   */
  Optional<Compaction> merge(int max, int spared) {
    List<TableMetadata> idle =
        levels.tables(0).stream().takeWhile(run -> !busy.contains(run.number())).toList();
    int usable = idle.size() - spared;
    if (usable < Math.max(2, max) || levels.tables(0).stream().anyMatch(this::isMerging)) {
      return Optional.empty();
    }
    double due =
        now.thresholds().runRatio() * Levels.uncompressedBytes(mergedWith(levels, options));
    // Runs that are overdue must not become ever more, all of that size.
    double largest = Math.max(due, (double) Levels.uncompressedBytes(idle)) / LARGEST_RUN_ONE_IN;
    double limit = options.isTiered() && spared == 0 ? largest : Double.MAX_VALUE;
    int end = 0;
    long bytes = 0;
    while (end < usable && fits(idle.subList(0, end + 1))) {
      long next = idle.get(end).uncompressedBytes();
      // Small runs that stayed below the result would have it rewritten for each new one.
      boolean large = next > bytes || (bytes + next > limit && next * end > 2 * bytes);
      if (end >= usable - max + 2 && large) {
        break;
      }
      bytes += next;
      end++;
    }
    List<TableMetadata> runs = idle.subList(0, end);
    return end < 2
        ? Optional.empty()
        : Optional.of(new Compaction(levels, 0, 0, runs, List.of(), Reason.L0_COUNT));
  }

  private boolean fits(List<TableMetadata> runs) {
    return Levels.bytes(runs) <= now.diskSpace().atMost()
        && RangeTombstones.fitOneTable(runs, now.flags());
  }
}
