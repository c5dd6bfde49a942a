package io.silkkv.engine.compaction;

import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveSequences;
import io.silkkv.engine.volume.TableRoom;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * All that the choice of the next compaction depends on. A value of one moment.
 *
 * @param running jobs under way, all picked from shapes that held their tables
 * @param unfit numbers of the tables whose compaction has found no room on the disk
 * @param live views as of now
 * @param nowSeconds seconds since 1970; 0 if no table shall count as old
 */
record Situation(
    Levels levels,
    List<Candidate> running,
    Set<Long> unfit,
    Marks marks,
    Terms terms,
    TableRoom.Offer room,
    LiveSequences live,
    long nowSeconds) {

  /**
   * What is known of tables beyond the manifest, by their numbers.
   *
   * @param damaged cannot be read, and so must not be compacted
   * @param begun a job that ended early has merged their first keys
   * @param garbage their tombstones or shrunk values are worth a compaction, as a survey found
   * @param awaited a trim or a purge waits for their compaction, and no view is in its way
   * @param covered range tombstones have deleted all their keys
   * @param rangeBytes the heap of their range tombstones, if they have any
   */
  record Marks(
      Set<Long> damaged,
      Set<Long> begun,
      Set<Long> garbage,
      Set<Long> awaited,
      Set<Long> covered,
      Map<Long, Long> rangeBytes) {
    static final Marks NONE = new Marks(Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), Map.of());
  }

  /** How much an engine is written to. */
  enum Load {
    /** See {@link NodeWrites}. */
    PEAK,
    /** A peak whose runs share too few keys yet; see {@link OverlapWait}. */
    PEAK_WITHOUT_OVERLAP,
    LOW,
    /** The node has had a peak, and prepares for the next. */
    VALLEY,
    /** Nothing has been flushed and little written for a while; see {@link Economy}. */
    QUIET
  }

  /**
   * What a job has to gain, as {@link SpaceBudget.Share} tells, and what it may cost.
   *
   * @param isBehind whether jobs that free space are urgent
   * @param credit the bytes that optional jobs may read and write; see {@link Economy}
   */
  record Terms(Load load, double runRatio, double blobRatio, boolean isBehind, double credit) {
    /** How many times their usual limits runs may hold. Only those of a growing tree outgrow it. */
    int patience() {
      return runRatio > 1 ? SpaceBudget.GROWING_FACTOR : 1;
    }
  }

  /** A tree at rest on an empty disk, without credit. */
  static Situation of(Levels levels, double runRatio) {
    Terms terms = new Terms(Load.LOW, runRatio, Double.POSITIVE_INFINITY, false, 0);
    TableRoom.Offer room = TableRoom.Offer.AMPLE;
    return new Situation(
        levels, List.of(), Set.of(), Marks.NONE, terms, room, LiveSequences.NONE, 0);
  }

  Set<Long> damaged() {
    return marks.damaged();
  }

  boolean is(Load load) {
    return terms.load() == load;
  }

  /** As if the tables without room were damaged. */
  Situation avoidingUnfit() {
    Set<Long> avoided = new HashSet<>(damaged());
    avoided.addAll(unfit);
    Marks more =
        new Marks(
            avoided,
            marks.begun(),
            marks.garbage(),
            marks.awaited(),
            marks.covered(),
            marks.rangeBytes());
    return new Situation(levels, running, unfit, more, terms, room, live, nowSeconds);
  }

  /** With other jobs under way, and other tables without room. */
  Situation with(List<Candidate> jobs, Set<Long> withoutRoom) {
    return new Situation(levels, jobs, withoutRoom, marks, terms, room, live, nowSeconds);
  }

  /** The tables of level 0 that no job takes down, or has begun to. */
  int stayingRuns() {
    Set<Long> leaving = new HashSet<>(marks.begun());
    running.stream()
        .filter(Candidate::goesDown)
        .forEach(job -> leaving.addAll(job.job().numbers()));
    return (int) levels.tables(0).stream().filter(run -> !leaving.contains(run.number())).count();
  }

  /** Numbers of the tables that no job may take. */
  Set<Long> busy() {
    Set<Long> busy = new HashSet<>(damaged());
    running.forEach(other -> busy.addAll(other.job().numbers()));
    return busy;
  }

  /** Whether a job needs no damaged table, and is not in the way of one that is under way. */
  boolean allows(Compaction job) {
    return Collections.disjoint(damaged(), job.numbers())
        && running.stream().noneMatch(other -> job.meets(other.job()));
  }
}
