package io.silkkv.engine.compaction;

import io.silkkv.engine.compaction.Compaction.Reason;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableMetadata;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses what to compact on level 0. Its oldest tables go to the base level. Newer ones may stay
 * although they overlap them, because they stay above the result; so a job is never larger than
 * needed, and the next one can run at the same time when it meets none of the first one's tables.
 *
 * <p>A damaged table of the base level cannot be merged with: then the result stays on the level
 * above it, which is the base level from then on. What does not meet the damaged table goes down
 * from there, so all that stays above it is one version of the keys in its range.
 *
 * <p>Engines that share memory with many others flush small tables. These are merged with each
 * other until they are worth a rewrite of the base level.
 *
 * <p>When the oldest tables cannot go, the newest are merged with each other, so that reads do not
 * meet ever more of them. Such a merge never takes the tables that the next job for the base level
 * begins with, and is bounded in size, so it delays no such job. A pure function of the {@link
 * Situation}.
 */
public final class LevelZeroPicker {
  /** Fewer tables are not worth a merge among themselves. */
  private static final int MIN_MERGED = 4;

  /** Most bytes of a merge among the newest, in sizes of the base level. */
  private static final int MAX_MERGED_BASES = 2;

  /** Bytes of the base level that a byte of a small level 0 is worth rewriting. */
  private static final int MAX_REWRITTEN_PER_BYTE = 10;

  private final CompactionOptions options;

  /**
   * What to do about level 0.
   *
   * @param job what can be started now
   * @param inTheWay when there is no job for the base level though one is due: who blocks it
   */
  public record Choice(Optional<Compaction> job, List<Compaction> inTheWay) {}

  public LevelZeroPicker(CompactionOptions options) {
    this.options = options;
  }

  /** How urgent level 0 is: 1 or more when it is due. Tables of jobs under way do not count. */
  public double score(Situation now) {
    Set<Long> busy = now.busy();
    List<TableMetadata> idle = idle(now.levels().tables(0), busy);
    double byCount = (double) idle.size() / options.l0CompactionTrigger();
    // Size alone must not merge a single large table again and again.
    return idle.size() < 2
        ? byCount
        : Math.max(byCount, (double) Levels.bytes(idle) / options.levelBaseBytes());
  }

  /** The next job of level 0. */
  public Choice pick(Situation now) {
    return pick(now, false);
  }

  /**
   * The next job of level 0.
   *
   * @param waits whether its number of tables is no reason for one; see {@link OverlapWait}
   */
  Choice pick(Situation now, boolean waits) {
    Set<Long> busy = now.busy();
    Compaction blocked = null;
    boolean space = UpperShare.due(now) == 0;
    boolean due = space || (!waits && score(now) >= 1);
    // What is older than a damaged table can go without it; what is newer, if it does not meet it.
    for (List<TableMetadata> window : List.of(oldest(now, busy, true), oldest(now, busy, false))) {
      for (int i = window.size() - 1; i >= 0; i--) {
        TableMetadata seed = window.get(i);
        if (busy.contains(seed.number()) || !(due || isWorthItAlone(now, seed))) {
          continue;
        }
        Reason reason = space ? Reason.SPACE : due ? Reason.SIZE : reasonOf(now, seed);
        Compaction toBase = toBase(now, reason, window, seed);
        if (!now.conflicts(toBase, busy)) {
          Compaction job = isTooSmall(now, toBase, busy) ? mergeAll(now) : toBase;
          return new Choice(Optional.of(job), List.of());
        }
        blocked = blocked == null ? toBase : blocked;
      }
    }
    if (blocked == null || !due) {
      return new Choice(Optional.empty(), List.of());
    }
    List<Compaction> inTheWay = now.inTheWay(blocked);
    return new Choice(mergeNewest(now, busy, inTheWay.isEmpty()), inTheWay);
  }

  /** Whether only the number of tables asks for a job, and it would rewrite much for little. */
  private boolean isTooSmall(Situation now, Compaction toBase, Set<Long> busy) {
    List<TableMetadata> tables = now.levels().tables(0);
    long rewritten = Math.min(Levels.bytes(toBase.overlapped()), options.levelBaseBytes());
    return toBase.reason() == Reason.SIZE
        && tables.size() > 1
        && Levels.bytes(tables) < rewritten / MAX_REWRITTEN_PER_BYTE
        && tables.stream()
            .noneMatch(table -> busy.contains(table.number()) || isWorthItAlone(now, table));
  }

  private static Compaction mergeAll(Situation now) {
    return new Compaction(now.levels(), 0, 0, now.levels().tables(0), List.of(), Reason.L0_COUNT);
  }

  private boolean isWorthItAlone(Situation now, TableMetadata table) {
    return now.deletesMuch(table, options.tombstonePercent())
        || now.refersToMuch(0, table, options)
        || now.isOld(table, options.fileTtlSeconds());
  }

  private Reason reasonOf(Situation now, TableMetadata table) {
    return now.deletesMuch(table, options.tombstonePercent()) || now.refersToMuch(0, table, options)
        ? Reason.TOMBSTONES
        : Reason.AGE;
  }

  /**
   * The oldest tables, newest first: as many idle ones as would start a job by their number and
   * fill the base level by their size. Ends at a merge among the newest.
   *
   * @param olderThanDamage whether it ends before the first damaged table too
   */
  private List<TableMetadata> oldest(Situation now, Set<Long> busy, boolean olderThanDamage) {
    List<TableMetadata> newestFirst = now.levels().tables(0);
    int from = newestFirst.size();
    int count = 0;
    long bytes = 0;
    while (from > 0
        && (count < options.l0CompactionTrigger() || bytes < options.levelBaseBytes())) {
      TableMetadata next = newestFirst.get(from - 1);
      if (isMerging(now, next) || (olderThanDamage && now.damaged().contains(next.number()))) {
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

  private static boolean isMerging(Situation now, TableMetadata table) {
    return now.running().stream()
        .anyMatch(job -> job.outputLevel() == 0 && job.inputs().contains(table));
  }

  /**
   * The seed with all that it meets, directly or through others. Older tables must come along, or
   * the result would lie below them; newer ones of the window come because they are at hand.
   */
  private Compaction toBase(
      Situation now, Reason reason, List<TableMetadata> window, TableMetadata seed) {
    List<TableMetadata> inputs = List.of(seed);
    boolean grown = true;
    while (grown) {
      var first = KeyRange.smallest(inputs);
      var last = KeyRange.largest(inputs);
      List<TableMetadata> more = window.stream().filter(t -> t.overlaps(first, last)).toList();
      grown = more.size() > inputs.size();
      inputs = more;
    }
    int base = new Runs(now, options).levelFor(inputs);
    List<TableMetadata> overlapped = met(now, base, inputs);
    if (base > 1 && overlapped.stream().anyMatch(t -> now.damaged().contains(t.number()))) {
      base--;
      overlapped = met(now, base, inputs);
    }
    return new Compaction(now.levels(), 0, base, inputs, overlapped, reason);
  }

  private static List<TableMetadata> met(Situation now, int level, List<TableMetadata> inputs) {
    return now.levels().overlapping(level, KeyRange.smallest(inputs), KeyRange.largest(inputs));
  }

  /**
   * The newest idle tables, in one run of age, without those that the next job begins with.
   *
   * @param forLong whether only a damaged table is in the way of that job. Then the merges have no
   *     bound but that each takes no table larger than all newer ones of it together: so there are
   *     never many tables, and none is written again and again
   */
  private Optional<Compaction> mergeNewest(Situation now, Set<Long> busy, boolean forLong) {
    List<TableMetadata> newestFirst = now.levels().tables(0);
    int limit = idle(newestFirst, busy).size() - options.l0CompactionTrigger();
    int end = 0;
    long bytes = 0;
    while (end < limit && !busy.contains(newestFirst.get(end).number())) {
      long next = newestFirst.get(end).fileBytes();
      boolean tooLarge =
          forLong
              ? end >= MIN_MERGED && next > bytes
              : bytes + next > MAX_MERGED_BASES * options.levelBaseBytes();
      if (tooLarge) {
        break;
      }
      bytes += next;
      end++;
    }
    boolean merging = now.running().stream().anyMatch(job -> job.outputLevel() == 0);
    return end < MIN_MERGED || merging
        ? Optional.empty()
        : Optional.of(
            new Compaction(
                now.levels(), 0, 0, newestFirst.subList(0, end), List.of(), Reason.L0_COUNT));
  }

  private static List<TableMetadata> idle(List<TableMetadata> tables, Set<Long> busy) {
    return tables.stream().filter(table -> !busy.contains(table.number())).toList();
  }
}
