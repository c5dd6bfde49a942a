package io.silkkv.engine.compaction;

import io.silkkv.engine.compaction.Compaction.Reason;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.volume.DiskSpace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Picks the next compaction of an engine among those that {@link CompactionPolicy} finds due, and
 * reserves its disk space. Urgent jobs are picked round-robin by their reason. A job that does not
 * fit on the disk is skipped until the tree or the free space changes. Touches no file and no
 * thread. Not thread-safe, but any thread may call the getters without parameters.
 */
final class CompactionPicker {
  /** Less than a quarter more free space is not worth another attempt, nor less than this. */
  private static final long MIN_GAIN_BYTES = 256 << 10;

  /** Jobs that one pick considers while none fits. */
  private static final int MAX_TRIES = 8;

  /** A job that starts, with its reserved disk space. */
  record Start(Candidate candidate, PartialCompaction partial, DiskSpace.Reservation reservation) {}

  /**
   * What a pool does next.
   *
   * @param conflicts deep jobs that must be cancelled first
   */
  record Step(@Nullable Start start, List<Candidate> conflicts) {}

  private final DiskSpace disk;
  private final List<Candidate> running = new ArrayList<>();

  /** The reasons of urgent jobs, the one that has waited longest first. */
  private final List<Reason> roundRobin = new ArrayList<>();

  private final Set<Long> noSpace = new HashSet<>();

  /** Whether a merge of runs has run out of space although it seemed to fit. */
  private boolean mergeFailed;

  /** The tree and the free space with which those did not fit. */
  private Levels noSpaceIn = Levels.EMPTY;

  private long noSpaceBytes;

  /**
   * The space reserved for the rest of a job that runs in parts. Other engines must not take it.
   */
  private DiskSpace.@Nullable Reservation reserved;

  private long reservedBytes;

  /** Whether a merge of runs {@linkplain #mergeShouldYield yields}, and has done so for a flush. */
  private boolean yielding;

  private boolean hasWaited;

  /** No urgent job was due or under way at the last pick, and nothing was flushed since. */
  private volatile boolean noUrgentJob;

  /** Whether any job but a merge of runs is under way. */
  private volatile boolean shrinking;

  private volatile boolean waitsForSpace;

  CompactionPicker(DiskSpace disk) {
    this.disk = disk;
  }

  boolean hasNoUrgentJob() {
    return noUrgentJob;
  }

  boolean isShrinking() {
    return shrinking;
  }

  /** Level 0 has one more table. Its pool may take long to pick again. */
  void noteFlush() {
    noUrgentJob = false;
    hasWaited |= yielding;
  }

  /** Whether no job is due in a tree without jobs, or only deep ones if those are ignored. */
  boolean isAtRest(CompactionContext tree, CompactionOptions options, boolean ignoresDeep) {
    List<Candidate> due = CompactionPolicy.rank(tree, options);
    if (due.stream().anyMatch(Candidate::isUrgent)) {
      return false;
    }
    noUrgentJob = true;
    return ignoresDeep || due.isEmpty();
  }

  boolean waitsForSpace() {
    return waitsForSpace;
  }

  /**
   * Chooses the next job of a pool.
   *
   * @param tree without jobs under way
   */
  Step next(
      JobPool pool,
      CompactionContext tree,
      CompactionOptions options,
      PartialCompaction.Sizes sizes) {
    review(tree.levels(), tree.diskSpace().atMost());
    if (tree.flags().begun().isEmpty() && running.stream().noneMatch(Candidate::leavesLevelZero)) {
      releaseReservation();
    }
    for (int i = 0; i < MAX_TRIES; i++) {
      List<Candidate> due =
          CompactionPolicy.rank(tree.with(List.copyOf(running), Set.copyOf(noSpace)), options)
              .stream()
              .filter(job -> !(mergeFailed && job.job().reason() == Reason.L0_COUNT))
              .toList();
      noUrgentJob = Stream.concat(due.stream(), running.stream()).noneMatch(Candidate::isUrgent);
      yielding = !hasWaited && mergeShouldYield(due, tree, options);
      Candidate first =
          due.stream()
              .filter(
                  job -> job.pool() == pool && !(yielding && job.job().reason() == Reason.L0_COUNT))
              .min(Comparator.comparingInt(this::queuePosition))
              .orElse(null);
      if (first == null) {
        break;
      }
      List<Candidate> conflicts = conflicts(first, options);
      if (!conflicts.isEmpty()) {
        return new Step(
            null, conflicts.stream().filter(job -> first.isUrgent() && !job.isUrgent()).toList());
      }
      boolean goesOn =
          first.leavesLevelZero()
              && !Collections.disjoint(tree.flags().begun(), first.job().numbers());
      PartialCompaction partial =
          PartialCompaction.of(
              first.job(), goesOn, sizes, tree.diskSpace().plus(goesOn ? reservedBytes : 0));
      if (partial != null) {
        return new Step(start(first, partial), List.of());
      }
      noteNoSpace(first.job(), tree.levels(), tree.diskSpace().atMost());
    }
    return new Step(null, List.of());
  }

  /**
   * Whether a merge leaves its runs to an urgent long merge, which may find a thread until the next
   * flush. Merges that follow each other without a pause would never let it begin.
   */
  private static boolean mergeShouldYield(
      List<Candidate> due, CompactionContext tree, CompactionOptions options) {
    return due.stream().anyMatch(job -> job.pool() == JobPool.BACKLOG && job.leavesLevelZero())
        && tree.stayingRuns() + 2 < options.get(EngineOption.L0_STOP_WRITES);
  }

  /**
   * The running jobs that conflict with it, or else those that compact level 0 into a lower level,
   * if they are at their limit. A merge of runs may always run beside those.
   */
  private List<Candidate> conflicts(Candidate next, CompactionOptions options) {
    List<Candidate> overlapping =
        running.stream().filter(job -> job.job().conflictsWith(next.job())).toList();
    List<Candidate> leaving = running.stream().filter(Candidate::leavesLevelZero).toList();
    boolean full =
        next.leavesLevelZero() && leaving.size() >= options.get(EngineOption.MAX_L0_JOBS);
    return overlapping.isEmpty() && full ? leaving : overlapping;
  }

  private int queuePosition(Candidate job) {
    return job.isUrgent() && !job.job().isFree() ? roundRobin.indexOf(job.job().reason()) : -1;
  }

  private Start start(Candidate due, PartialCompaction partial) {
    Candidate job = new Candidate(partial.compaction(), due.pool(), due.worth());
    running.add(job);
    if (job.job().level() == 0) {
      yielding = false;
      hasWaited = false;
    }
    noteRunning();
    if (job.isUrgent()) {
      roundRobin.remove(job.job().reason());
      roundRobin.add(job.job().reason());
    }
    if (job.leavesLevelZero() && partial.growth() > 0) {
      releaseReservation();
      reservedBytes = partial.growth();
      reserved = disk.reserve(reservedBytes);
    }
    return new Start(job, partial, disk.reserve(partial.bytes()));
  }

  private void noteRunning() {
    shrinking = running.stream().anyMatch(job -> job.job().outputLevel() > 0);
  }

  /** The job has ended, in whatever way. */
  void finish(Start job) {
    running.remove(job.candidate());
    noteRunning();
    job.reservation().close();
    if (job.candidate().leavesLevelZero() && job.partial().end() == null) {
      releaseReservation();
    }
  }

  /** A job did not fit into so many bytes. */
  void noteNoSpace(Compaction job, Levels levels, long bytes) {
    review(levels, bytes);
    if (!waitsForSpace()) {
      noSpaceIn = levels;
      noSpaceBytes = bytes;
    }
    waitsForSpace = true;
    if (job.level() == 0 && job.outputLevel() > 0) {
      // Something else may have taken reserved space, and engines would then wait for each other.
      releaseReservation();
    }
    if (job.reason() == Reason.L0_COUNT) {
      mergeFailed = true;
    } else {
      job.inputs().forEach(table -> noSpace.add(table.number()));
    }
  }

  /** Forgets what may have changed. */
  private void review(Levels levels, long bytes) {
    if (waitsForSpace()
        && (!levels.equals(noSpaceIn)
            || bytes >= noSpaceBytes + Math.max(MIN_GAIN_BYTES, noSpaceBytes / 4))) {
      noSpace.clear();
      mergeFailed = false;
      waitsForSpace = false;
    }
  }

  /** Releases the space that is reserved for further parts. */
  void releaseReservation() {
    if (reserved != null) {
      reserved.close();
      reserved = null;
      reservedBytes = 0;
    }
  }
}
