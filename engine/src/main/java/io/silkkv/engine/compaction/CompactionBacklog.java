package io.silkkv.engine.compaction;

import io.silkkv.engine.scheduler.IoJob;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveBlobFiles;
import io.silkkv.engine.version.TableMetadata;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What an engine's compactions have yet to work off: the input of its write rate. A job that
 * compacts level 0 into the next level counts as far as it has come, so the bytes fall evenly and
 * not at its end, and its runs count as one. Thread-safe without a lock; the start and the end of
 * jobs have one caller at a time.
 */
final class CompactionBacklog {
  /** The size of level 0 from which writes are slowed, in sizes of what it is merged with. */
  private static final double FREE_BACKLOG = 1.5;

  /**
   * A tree at one moment. Bytes are those before compression.
   *
   * @param runs see {@link #runs}
   * @param runBytes of level 0, without large values
   * @param freeRunBytes from so many of those, writes are slowed
   * @param spareBytes of all levels above the last, and the garbage in blob files
   * @param dataBytes of the last level; more if the tree is growing
   * @param isUrgent whether an urgent job is due or under way
   * @param isShrinking whether a job is under way that frees spare bytes
   * @param isBlocked whether damage or a full disk is in the way of jobs, so waiting does not help
   */
  record Sample(
      int runs,
      double runBytes,
      double freeRunBytes,
      double spareBytes,
      double dataBytes,
      boolean isUrgent,
      boolean isShrinking,
      boolean isBlocked) {}

  /**
   * The sums of one tree, which are asked for ten times a second.
   *
   * @param below the data under level 0 in a small tree; 0 in a large one, whose base level may be
   *     far too large
   */
  private record Sums(Levels of, long below, long upper, long last, long blobs, long garbage) {}

  /**
   * The part of a run that has been compacted into the next level.
   *
   * @param before in jobs that have ended
   */
  private record Moved(double before, DoubleSupplier ofRest, boolean toLastLevel) {
    double part() {
      return before + (1 - before) * ofRest.getAsDouble();
    }
  }

  private final CompactionPicker picker;
  private final SpaceBudget.Share share;

  /** By the numbers of runs. */
  private final Map<Long, Moved> moved = new ConcurrentHashMap<>();

  // Confined to the thread that samples.
  private @Nullable Sums sums;

  /** After a split, each side takes the values of the other for garbage. */
  private long inheritedGarbage = Long.MAX_VALUE;

  CompactionBacklog(CompactionPicker picker, SpaceBudget.Share share) {
    this.picker = picker;
    this.share = share;
  }

  /**
   * @param entriesSeen by the job so far; must not wait
   */
  void started(Candidate due, LongSupplier entriesSeen) {
    if (!due.leavesLevelZero()) {
      return;
    }
    Compaction job = due.job();
    double entries =
        job.tables().stream().mapToDouble(table -> table.entries() * (1 - part(table))).sum();
    DoubleSupplier done = () -> Math.min(1, entriesSeen.getAsLong() / Math.max(1, entries));
    for (TableMetadata run : job.inputs()) {
      moved.put(run.number(), new Moved(part(run), done, job.outputLevel() == Levels.LAST));
    }
  }

  /**
   * @param committed whether what it has done is kept
   * @param levels the tree after it
   */
  void ended(Candidate due, boolean committed, Levels levels) {
    for (TableMetadata run : due.job().inputs()) {
      Moved was = moved.get(run.number());
      double part = was == null ? 0 : committed ? was.part() : was.before;
      boolean stays = levels.tables(0).stream().anyMatch(each -> each.number() == run.number());
      if (was != null && part > 0 && stays) {
        moved.put(run.number(), new Moved(part, () -> 0, was.toLastLevel));
      } else {
        moved.remove(run.number());
      }
    }
  }

  private double part(TableMetadata table) {
    Moved known = moved.get(table.number());
    return known == null ? 0 : known.part();
  }

  /**
   * The tables of level 0 that count against its limit: those that are being compacted out of it
   * count as one.
   */
  int runs(Levels levels) {
    int leaving = 0;
    for (TableMetadata run : levels.tables(0)) {
      leaving += moved.containsKey(run.number()) ? 1 : 0;
    }
    return levels.tables(0).size() - Math.max(0, leaving - 1);
  }

  /** Those without the ones that wait on purpose, which block no ingest. */
  int pressingRuns(Levels levels, CompactionOptions options) {
    int trigger = options.l0CompactionTrigger();
    int pressing = Math.max(0, runs(levels) - (options.maxL0Runs() - trigger));
    return picker.hasNoUrgentJob() ? Math.min(pressing, trigger - 1) : pressing;
  }

  /**
   * See {@link io.silkkv.engine.scheduler.EngineLoad#l0Fill}. A floor takes bandwidth that clients
   * are using, so there is none before the write rate begins to free some for it.
   */
  double l0Fill(Levels levels, CompactionOptions options) {
    int stop = options.get(EngineOption.L0_STOP_WRITES);
    double ofRuns = DrainRate.fill(runs(levels) + 1, options.l0SlowdownWrites(), stop);
    double fill = Math.max(picker.hasNoUrgentJob() ? 0 : ofRuns, share.fill());
    // Where the write rate settles, the floor is what that rate needs.
    return fill > 0 ? (1 + fill / DrainRate.SETTLED) / 4 : 0;
  }

  /** The runs as a multiple of the number that starts a merge. */
  double urgency(Levels levels, CompactionOptions options) {
    return (double) runs(levels) / options.l0CompactionTrigger();
  }

  /** How much a job needs the volume. A short one goes before all long merges, however old. */
  static double urgencyOfJob(JobPool pool, double ofEngine) {
    return pool == JobPool.L0 ? IoJob.MAX_AGED + ofEngine : 0;
  }

  /**
   * For one thread at a time.
   *
   * @param damaged whether the engine has a damaged table
   */
  Sample sample(Levels levels, CompactionOptions options, boolean damaged) {
    Sums all = sumsOf(levels, options);
    double runBytes = 0;
    double arrived = 0;
    for (TableMetadata run : levels.tables(0)) {
      Moved known = moved.get(run.number());
      double gone = known == null ? 0 : known.part() * run.uncompressedBytes();
      runBytes += run.uncompressedBytes() - gone;
      arrived += known != null && known.toLastLevel ? gone : 0;
    }
    inheritedGarbage = Math.min(inheritedGarbage, Math.min(all.garbage, all.blobs / 2));
    int limitFactor = share.limitFactor();
    double below = (double) Math.max(all.below, options.get(EngineOption.LEVEL_BASE_BYTES));
    return new Sample(
        runs(levels),
        runBytes,
        FREE_BACKLOG * limitFactor * below,
        all.upper - arrived + (options.isTiered() ? all.garbage - inheritedGarbage : 0),
        (double) limitFactor * all.last,
        !picker.hasNoUrgentJob(),
        picker.isShrinking(),
        damaged || picker.waitsForSpace());
  }

  private Sums sumsOf(Levels levels, CompactionOptions options) {
    Sums known = sums;
    if (known == null || !known.of.equals(levels)) {
      List<List<TableMetadata>> upper = levels.byLevel().subList(0, Levels.LAST);
      LiveBlobFiles blobs = LiveBlobFiles.of(levels);
      known =
          new Sums(
              levels,
              LevelZeroJobs.isSmall(levels, options)
                  ? Levels.uncompressedBytes(LevelZeroJobs.mergedWith(levels, options))
                  : 0,
              upper.stream().mapToLong(Levels::rawBytes).sum(),
              Levels.rawBytes(levels.tables(Levels.LAST)),
              blobs.fileBytes(),
              blobs.garbageBytes());
      sums = known;
    }
    return known;
  }
}
