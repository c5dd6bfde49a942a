package io.silkkv.engine.compaction;

import io.silkkv.engine.api.EngineStats.Written;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveBlobFiles;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.volume.DiskSpace;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.DoubleConsumer;

/**
 * Ranks the jobs that would free space, for a whole node, and so says what space is worth in each
 * engine. Waiting saves rewrites, and costs the space of the overwritten values.
 *
 * <p>Each engine offers two jobs: to merge its runs with the data below, and to garbage-collect its
 * blob files. A job's <em>ratio</em> is the space that it frees, divided by the data that stays.
 * While the offers together exceed the budget, or half of the free disk space, those with the
 * highest ratios are due, and no more of them than it takes. Equal shards therefore fall out of
 * step, and each merges at about twice the budget. A busy shard may use what quiet ones leave.
 *
 * <p>Runs of new keys hold no space that a merge would free. A small tree whose last merge found
 * such runs is <em>growing</em>: its runs count only against the free disk space, and may wait
 * longer. So a shard is rewritten when it is split, and not shortly before as well.
 *
 * <p>Confined to the ticker's thread, except for what a {@link Share} tells.
 */
public final class SpaceBudget {

  /** The ratio at which a job is due without a budget, or without free space. */
  static final double EAGER_RATIO = 0.1;

  /** The highest ratio of one engine's runs, in multiples of the budget. */
  private static final int MAX_BUDGETS = 3;

  /** How many times as large the runs of a growing tree may become. */
  static final int GROWING_FACTOR = 2;

  /** Runs count as new keys if no more than one byte in so many replaces another. */
  private static final int REPLACING_ONE_IN = 10;

  /** The part of the budget that holds in an idle period. The rest is left for the next peak. */
  private static final double IN_IDLE_PERIOD = 0.75;

  /** The disk pressure from which jobs should be urgent. */
  private static final double HIGH_DISK_PRESSURE = 0.25;

  /** What the budget tells an engine. The tick writes it. */
  static final class Share {
    // The ratios at which its jobs became due, or infinity.
    private volatile double runs = Double.POSITIVE_INFINITY;
    private volatile double blobs = Double.POSITIVE_INFINITY;

    private volatile boolean underDiskPressure;
    private volatile boolean growing;

    /** Written by {@link WriteController}. */
    private volatile double fill;

    /** Written by the threads of jobs. */
    private volatile boolean runsWereNew;

    /**
     * A job has compacted runs into a lower level. One that overlapped no data says nothing about
     * the keys.
     */
    void compactedLevelZero(Written written) {
      if (written.copied() + written.updated() > 0) {
        runsWereNew = REPLACING_ONE_IN * written.updated() < written.fresh() + written.updated();
      }
    }

    /** The bytes that level 0 must contribute for each byte that it rewrites there. */
    double runRatio(CompactionOptions options) {
      // Fewer runs are rewritten more often while they wait, so they should wait less.
      double max = Math.min(MAX_BUDGETS * budget(options), EAGER_RATIO * options.maxL0Runs());
      return Math.max(EAGER_RATIO, Math.min(growing ? GROWING_FACTOR * max : max, runs));
    }

    /** The garbage for each live byte from which blob files are collected. */
    double blobRatio() {
      return Math.max(EAGER_RATIO, blobs);
    }

    /** The {@linkplain DrainRate fill} of the bytes that it or the node has to work off. */
    double fill() {
      return fill;
    }

    void fill(double now) {
      fill = now;
    }

    /** Whether jobs that free space are urgent. */
    boolean isBehind() {
      return underDiskPressure || fill > 0;
    }

    /** How many times their usual limits runs may hold. */
    int limitFactor() {
      return growing ? GROWING_FACTOR : 1;
    }
  }

  /**
   * A job at one tick.
   *
   * @param freed uncompressed bytes
   * @param atOnce what its end frees; blob garbage collection goes in small steps, and frees the
   *     large values
   * @param diskBytes {@code freed} as it is on the disk
   * @param wasDueAt its ratio when it became due, if it is
   */
  private record Offer(
      Share of,
      double ratio,
      double freed,
      double atOnce,
      long diskBytes,
      double wasDueAt,
      DoubleConsumer dueAt) {
    double overdueBytes() {
      return ratio > EAGER_RATIO ? diskBytes * (1 - EAGER_RATIO / ratio) : 0;
    }
  }

  private final List<Offer> offers = new ArrayList<>();

  /** The uncompressed bytes that all offers together may hold. */
  private double allowed;

  // As of the last tick; for any thread.
  private volatile double diskPressure;
  private volatile double diskPressureBytes = 1;

  /**
   * How far writes have outrun the compactions that free space for them, from 0 to 1: what eager
   * jobs would have freed on the node, as a part of that and half of the free space.
   */
  double diskPressure() {
    return diskPressure;
  }

  /** The bytes of which the disk pressure is a part. */
  double diskPressureBytes() {
    return diskPressureBytes;
  }

  private static double budget(CompactionOptions options) {
    return options.get(EngineOption.SPACE_OVERHEAD_PERCENT) / 100.0;
  }

  /** Each engine calls this once between two calls of {@link #allocate}. */
  void report(Share share, Levels levels, CompactionOptions options) {
    List<TableMetadata> runs = levels.tables(0);
    List<TableMetadata> under = LevelZeroJobs.mergedWith(levels, options);
    long below = Levels.rawBytes(under);
    double deleted = CostModel.deleted(runs, under);
    allowed += budget(options) * below;
    share.growing = share.runsWereNew && LevelZeroJobs.isSmall(levels, options);
    long held = CostModel.heldGarbage(runs);
    long onDisk = levels.dataBytes(0) + held;
    double ratio = (CostModel.spaceFreedBy(runs) + deleted) / Math.max(1, below);
    double freed = (share.growing ? held : CostModel.spaceFreedBy(runs)) + deleted;
    double atOnce = Levels.uncompressedBytes(runs) + deleted;
    offers.add(new Offer(share, ratio, freed, atOnce, onDisk, share.runs, at -> share.runs = at));
    LiveBlobFiles blobs = LiveBlobFiles.of(levels);
    long garbage = options.isTiered() ? Math.max(0, blobs.garbageBytes() - held) : 0;
    ratio = (double) garbage / Math.max(1, blobs.fileBytes() + levels.tableBytes() - garbage);
    offers.add(
        new Offer(share, ratio, ratio * below, 0, garbage, share.blobs, at -> share.blobs = at));
  }

  /**
   * Chooses the jobs that are due.
   *
   * @param idlePeriod see {@link NodeWriteLoad#isInIdlePeriod}
   */
  public void allocate(DiskSpace.Available diskSpace, boolean idlePeriod) {
    offers.sort(Comparator.comparingDouble(Offer::ratio).reversed());
    double overBudget =
        offers.stream().mapToDouble(Offer::freed).sum()
            - allowed * (idlePeriod ? IN_IDLE_PERIOD : 1);
    long overDisk = offers.stream().mapToLong(Offer::diskBytes).sum() - diskSpace.bytes();
    // A full disk takes only deletes, which must not be slowed.
    double overdue =
        diskSpace.toUnblock() > 0 ? 0 : offers.stream().mapToDouble(Offer::overdueBytes).sum();
    diskPressureBytes = overdue + Math.max(1, diskSpace.bytes());
    diskPressure = overdue / diskPressureBytes;
    for (Offer next : offers) {
      next.of.underDiskPressure = diskPressure > HIGH_DISK_PRESSURE;
      // The budget is a mean, so a merge should end as far below it as it starts above.
      boolean due =
          overBudget > next.atOnce / 2 || overDisk > 0 || 2 * next.diskBytes > diskSpace.bytes();
      if (due && next.ratio > 0) {
        next.dueAt.accept(Math.min(next.wasDueAt, next.ratio));
        overBudget -= next.freed;
        overDisk -= next.diskBytes;
      } else {
        next.dueAt.accept(Double.POSITIVE_INFINITY);
        // No job goes before one with a higher ratio.
        overBudget = 0;
      }
    }
    offers.clear();
    allowed = 0;
  }
}
