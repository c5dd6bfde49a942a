package io.silkkv.engine.compaction;

import io.silkkv.engine.compaction.Compaction.Reason;
import io.silkkv.engine.scheduler.Lane;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.volume.TableRoom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts what {@link CompactionPolicy} finds due in an engine, as far as the disk has room. It
 * knows the jobs under way, whose turn it is among the urgent ones, and which have found no room.
 * Those are passed over until the tree or the free space has changed. Knows no file and no thread;
 * not thread-safe, but any thread may ask the questions that have no parameter.
 */
final class Agenda {
  /** Less than a quarter more room is not worth another attempt, nor less than this. */
  private static final long LEAST_GAIN_BYTES = 256 << 10;

  /** Jobs that one look considers while none fits. */
  private static final int MOST_TRIES = 8;

  /** A job that starts, with its room on the disk. */
  record Start(Candidate candidate, Portion portion, TableRoom.Lease lease) {}

  /**
   * What a lane does next.
   *
   * @param inTheWay deep jobs that must give up first
   */
  record Step(@Nullable Start start, List<Candidate> inTheWay) {}

  private final TableRoom disk;
  private final List<Candidate> running = new ArrayList<>();

  /** The reasons of urgent jobs, the one that has waited longest first. */
  private final List<Reason> turns = new ArrayList<>();

  private final Set<Long> unfit = new HashSet<>();

  /** Whether a merge of runs has run out of room although it seemed to fit. */
  private boolean mergeFailed;

  /** The tree and the room with which those did not fit. */
  private Levels unfitIn = Levels.EMPTY;

  private long unfitBytes;

  /** The room for the rest of a job that goes in portions. Other engines must not take it. */
  private TableRoom.@Nullable Lease promised;

  private long promisedBytes;

  /**
   * Whether a merge of runs {@linkplain #mergeShouldGiveWay gives way}, and has done so for a
   * flush.
   */
  private boolean givingWay;

  private boolean hasWaited;

  /** No urgent job was due or under way at the last look, and nothing was flushed since. */
  private volatile boolean calm;

  /** Whether any job but a merge of runs is under way. */
  private volatile boolean shrinking;

  private volatile boolean waitsForRoom;

  Agenda(TableRoom disk) {
    this.disk = disk;
  }

  boolean isCalm() {
    return calm;
  }

  boolean isShrinking() {
    return shrinking;
  }

  /** Level 0 has one more table. Its lane may be long in looking at it. */
  void noteFlush() {
    calm = false;
    hasWaited |= givingWay;
  }

  /** Whether no job is due in a tree without jobs, or only deep ones if those are ignored. */
  boolean isAtRest(Situation tree, CompactionOptions options, boolean ignoresDeep) {
    List<Candidate> due = CompactionPolicy.rank(tree, options);
    if (due.stream().anyMatch(Candidate::isUrgent)) {
      return false;
    }
    calm = true;
    return ignoresDeep || due.isEmpty();
  }

  boolean waitsForRoom() {
    return waitsForRoom;
  }

  /**
   * Chooses the next job of a lane.
   *
   * @param tree without jobs under way
   */
  Step next(Lane lane, Situation tree, CompactionOptions options, Portion.Sizes sizes) {
    review(tree.levels(), tree.room().atMost());
    if (tree.marks().begun().isEmpty() && running.stream().noneMatch(Candidate::goesDown)) {
      releasePromise();
    }
    for (int i = 0; i < MOST_TRIES; i++) {
      List<Candidate> due =
          CompactionPolicy.rank(tree.with(List.copyOf(running), Set.copyOf(unfit)), options)
              .stream()
              .filter(job -> !(mergeFailed && job.job().reason() == Reason.L0_COUNT))
              .toList();
      calm = Stream.concat(due.stream(), running.stream()).noneMatch(Candidate::isUrgent);
      givingWay = !hasWaited && mergeShouldGiveWay(due, tree, options);
      Candidate first =
          due.stream()
              .filter(
                  job ->
                      job.lane() == lane && !(givingWay && job.job().reason() == Reason.L0_COUNT))
              .min(Comparator.comparingInt(this::turn))
              .orElse(null);
      if (first == null) {
        break;
      }
      List<Candidate> inTheWay = inTheWay(first, options);
      if (!inTheWay.isEmpty()) {
        return new Step(
            null, inTheWay.stream().filter(job -> first.isUrgent() && !job.isUrgent()).toList());
      }
      boolean goesOn =
          first.goesDown() && !Collections.disjoint(tree.marks().begun(), first.job().numbers());
      Portion portion =
          Portion.of(first.job(), goesOn, sizes, tree.room().plus(goesOn ? promisedBytes : 0));
      if (portion != null) {
        return new Step(start(first, portion), List.of());
      }
      noteNoRoom(first.job(), tree.levels(), tree.room().atMost());
    }
    return new Step(null, List.of());
  }

  /**
   * Whether a merge leaves its runs to an urgent long merge, which may find a thread until the next
   * flush. Merges that follow each other without a pause would never let it begin.
   */
  private static boolean mergeShouldGiveWay(
      List<Candidate> due, Situation tree, CompactionOptions options) {
    return due.stream().anyMatch(job -> job.lane() == Lane.BACKLOG && job.goesDown())
        && tree.stayingRuns() + 2 < options.get(EngineOption.L0_STOP_WRITES);
  }

  /**
   * The jobs that it meets, or else those that take runs down if they are too many for one more. A
   * merge of runs may always run beside those.
   */
  private List<Candidate> inTheWay(Candidate next, CompactionOptions options) {
    List<Candidate> met = running.stream().filter(job -> job.job().meets(next.job())).toList();
    List<Candidate> down = running.stream().filter(Candidate::goesDown).toList();
    boolean full = next.goesDown() && down.size() >= options.get(EngineOption.MAX_L0_JOBS);
    return met.isEmpty() && full ? down : met;
  }

  private int turn(Candidate job) {
    return job.isUrgent() && !job.job().isFree() ? turns.indexOf(job.job().reason()) : -1;
  }

  private Start start(Candidate due, Portion portion) {
    Candidate job = new Candidate(portion.compaction(), due.lane(), due.worth());
    running.add(job);
    if (job.job().level() == 0) {
      givingWay = false;
      hasWaited = false;
    }
    noteRunning();
    if (job.isUrgent()) {
      turns.remove(job.job().reason());
      turns.add(job.job().reason());
    }
    if (job.goesDown() && portion.growth() > 0) {
      releasePromise();
      promisedBytes = portion.growth();
      promised = disk.lease(promisedBytes);
    }
    return new Start(job, portion, disk.lease(portion.bytes()));
  }

  private void noteRunning() {
    shrinking = running.stream().anyMatch(job -> job.job().outputLevel() > 0);
  }

  /** The job has ended, in whatever way. */
  void finish(Start job) {
    running.remove(job.candidate());
    noteRunning();
    job.lease().close();
    if (job.candidate().goesDown() && job.portion().end() == null) {
      releasePromise();
    }
  }

  /** A job did not fit into so many bytes. */
  void noteNoRoom(Compaction job, Levels levels, long bytes) {
    review(levels, bytes);
    if (!waitsForRoom()) {
      unfitIn = levels;
      unfitBytes = bytes;
    }
    waitsForRoom = true;
    if (job.level() == 0 && job.outputLevel() > 0) {
      // Something else may have taken promised room, and engines would then wait for each other.
      releasePromise();
    }
    if (job.reason() == Reason.L0_COUNT) {
      mergeFailed = true;
    } else {
      job.inputs().forEach(table -> unfit.add(table.number()));
    }
  }

  /** Forgets what may have changed. */
  private void review(Levels levels, long bytes) {
    if (waitsForRoom()
        && (!levels.equals(unfitIn)
            || bytes >= unfitBytes + Math.max(LEAST_GAIN_BYTES, unfitBytes / 4))) {
      unfit.clear();
      mergeFailed = false;
      waitsForRoom = false;
    }
  }

  /** Gives back the room that is kept for further portions. */
  void releasePromise() {
    if (promised != null) {
      promised.close();
      promised = null;
      promisedBytes = 0;
    }
  }
}
