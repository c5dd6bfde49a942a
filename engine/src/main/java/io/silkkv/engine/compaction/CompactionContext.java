package io.silkkv.engine.compaction;

import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveSequences;
import io.silkkv.engine.volume.DiskSpace;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An immutable snapshot of all that the choice of the next compaction depends on.
 *
 * @param running jobs under way, all picked from shapes that held their tables
 * @param noSpace numbers of the tables whose compaction has found no space on the disk
 * @param live views as of now
 * @param nowSeconds seconds since 1970; 0 if no table shall count as old
 */
record CompactionContext(
    Levels levels,
    List<Candidate> running,
    Set<Long> noSpace,
    TableFlags flags,
    Thresholds thresholds,
    DiskSpace.Available diskSpace,
    LiveSequences live,
    long nowSeconds) {

  /**
   * What is known of tables beyond the manifest, by their numbers.
   *
   * @param damaged cannot be read, and so must not be compacted
   * @param begun a job that ended early has merged their first keys
   * @param garbage their tombstones or shrunk values are worth a compaction, by an estimate
   * @param awaited a trim or a purge waits for their compaction, and no view prevents it
   * @param covered range tombstones have deleted all their keys
   * @param rangeBytes the heap of their range tombstones, if they have any
   */
  record TableFlags(
      Set<Long> damaged,
      Set<Long> begun,
      Set<Long> garbage,
      Set<Long> awaited,
      Set<Long> covered,
      Map<Long, Long> rangeBytes) {
    static final TableFlags NONE =
        new TableFlags(Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), Map.of());
  }

  /** How much an engine is written to. */
  enum Load {
    /** See {@link NodeWriteLoad}. */
    PEAK,
    /** A peak whose runs share too few keys yet; see {@link OverlapWait}. */
    PEAK_WITHOUT_OVERLAP,
    LOW,
    /** The node has had a peak, and prepares for the next. */
    IDLE_PERIOD,
    /** Nothing has been flushed and little written for a while; see {@link CompactionCredit}. */
    QUIET
  }

  /**
   * What a job has to gain, as {@link SpaceBudget.Share} tells, and what it may cost.
   *
   * @param isBehind whether jobs that free space are urgent
   * @param credit the bytes that optional jobs may read and write; see {@link CompactionCredit}
   */
  record Thresholds(Load load, double runRatio, double blobRatio, boolean isBehind, double credit) {
    /** How many times their usual limits runs may hold. Only those of a growing tree outgrow it. */
    int limitFactor() {
      return runRatio > 1 ? SpaceBudget.GROWING_FACTOR : 1;
    }
  }

  /** A tree at rest on an empty disk, without credit. */
  static CompactionContext of(Levels levels, double runRatio) {
    Thresholds thresholds = new Thresholds(Load.LOW, runRatio, Double.POSITIVE_INFINITY, false, 0);
    DiskSpace.Available diskSpace = DiskSpace.Available.AMPLE;
    return new CompactionContext(
        levels, List.of(), Set.of(), TableFlags.NONE, thresholds, diskSpace, LiveSequences.NONE, 0);
  }

  Set<Long> damaged() {
    return flags.damaged();
  }

  boolean is(Load load) {
    return thresholds.load() == load;
  }

  /** As if the tables without disk space were damaged. */
  CompactionContext avoidingNoSpace() {
    Set<Long> avoided = new HashSet<>(damaged());
    avoided.addAll(noSpace);
    TableFlags more =
        new TableFlags(
            avoided,
            flags.begun(),
            flags.garbage(),
            flags.awaited(),
            flags.covered(),
            flags.rangeBytes());
    return new CompactionContext(
        levels, running, noSpace, more, thresholds, diskSpace, live, nowSeconds);
  }

  /** With other jobs under way, and other tables without disk space. */
  CompactionContext with(List<Candidate> jobs, Set<Long> withoutSpace) {
    return new CompactionContext(
        levels, jobs, withoutSpace, flags, thresholds, diskSpace, live, nowSeconds);
  }

  /** The tables of level 0 that no job compacts into a lower level, or has begun to. */
  int stayingRuns() {
    Set<Long> leaving = new HashSet<>(flags.begun());
    running.stream()
        .filter(Candidate::leavesLevelZero)
        .forEach(job -> leaving.addAll(job.job().numbers()));
    return (int) levels.tables(0).stream().filter(run -> !leaving.contains(run.number())).count();
  }

  /** Numbers of the tables that no job may take. */
  Set<Long> busy() {
    Set<Long> busy = new HashSet<>(damaged());
    running.forEach(other -> busy.addAll(other.job().numbers()));
    return busy;
  }

  /** Whether a job needs no damaged table, and conflicts with no running job. */
  boolean allows(Compaction job) {
    return Collections.disjoint(damaged(), job.numbers())
        && running.stream().noneMatch(other -> job.conflictsWith(other.job()));
  }
}
