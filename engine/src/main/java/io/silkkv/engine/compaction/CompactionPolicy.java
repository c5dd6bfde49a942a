package io.silkkv.engine.compaction;

import io.silkkv.engine.compaction.Compaction.Reason;
import io.silkkv.engine.compaction.CompactionContext.Load;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableMetadata;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Says which compactions of an engine are due, and how urgent they are. A job is due when its gain
 * pays for its cost ({@link CostModel}), or a limit is near. The node's {@link SpaceBudget} says
 * what space is worth. A job is urgent when writers would otherwise have to wait; all others are
 * deep work, which SILK pauses in a burst. A pure function; the page on compaction has the full
 * table.
 */
final class CompactionPolicy {
  /** So many times its target, the base level costs level 0 more than moving a table costs. */
  private static final int SHRINK_BASE_AT = 2;

  /** So many times its target, it costs so much that level 0 had better wait. */
  private static final int SHRINK_BASE_FIRST_AT = 8;

  /** The fewest runs that start a merge above a damaged table. */
  private static final int RUNS_BEHIND_DAMAGE = 4;

  private final CompactionContext now;
  private final Levels levels;
  private final CompactionOptions options;
  private final LevelTargets targets;
  private final LevelZeroJobs zero;
  private final CostModel gain;

  /** Below level 0, a table without disk space is passed over like a damaged one. */
  private final CompactionContext below;

  private final DeepJobs deep;
  private final BlobGcJobs blobs;
  private final SmallFiles small;

  /** The job that compacts level 0 into a lower level; one that can start, if there is any. */
  private final @Nullable Candidate levelZeroJob;

  /** Whether the runs that stay on level 0 are so many that writes are slowed. */
  private final boolean throttled;

  /**
   * @param stayingRuns see {@link CompactionContext#stayingRuns}
   */
  private CompactionPolicy(CompactionContext now, CompactionOptions options, int stayingRuns) {
    this.throttled = stayingRuns >= options.l0SlowdownWrites();
    this.now = now;
    this.levels = now.levels();
    this.options = options;
    this.targets = LevelTargets.of(levels, options);
    this.zero = new LevelZeroJobs(now, options);
    this.gain = new CostModel(now, options);
    this.below = now.avoidingNoSpace();
    this.deep = new DeepJobs(below, options);
    this.blobs = new BlobGcJobs(below, options);
    this.small = new SmallFiles(below, options);
    this.levelZeroJob = bestLevelZeroJob();
  }

  /**
   * The jobs that are due: the urgent ones, which may need deep jobs to be cancelled, and then the
   * deep ones that can start and conflict with none of those, the highest worth first.
   */
  static List<Candidate> rank(CompactionContext now, CompactionOptions options) {
    CompactionPolicy all = new CompactionPolicy(now, options, now.stayingRuns());
    List<Candidate> firm = now.running().stream().filter(Candidate::isUrgent).toList();
    CompactionPolicy unhindered =
        firm.size() == now.running().size()
            ? all
            : new CompactionPolicy(now.with(firm, now.noSpace()), options, now.stayingRuns());
    List<Candidate> urgent = unhindered.urgentJobs(all);
    Stream<Candidate> others =
        all.deepJobs().stream()
            .filter(job -> urgent.stream().noneMatch(first -> first.job().conflictsWith(job.job())))
            .sorted(Comparator.comparingDouble(Candidate::worth).reversed());
    return Stream.concat(urgent.stream(), others).toList();
  }

  /** The next job of level 0 in a tree at rest. */
  static Optional<Compaction> ofLevelZero(CompactionContext now, CompactionOptions options) {
    CompactionPolicy policy = new CompactionPolicy(now, options, now.stayingRuns());
    return Optional.ofNullable(policy.levelZeroJob)
        .map(Candidate::job)
        .or(() -> policy.urgentMerge(now));
  }

  /**
   * @param withDeep the same with its deep jobs
   */
  private List<Candidate> urgentJobs(CompactionPolicy withDeep) {
    List<Candidate> jobs = new ArrayList<>();
    // Long merges may hold all deep threads until the next peak, in which this one would fall due.
    Optional<Compaction> merge =
        urgentMerge(withDeep.now)
            .or(() -> now.is(Load.IDLE_PERIOD) ? withDeep.optionalMerge() : Optional.empty());
    boolean leavesLevelZero =
        levelZeroJob != null && levelZeroJob.isUrgent() && now.allows(levelZeroJob.job());
    // A long merge may have to wait for a thread, so runs are merged meanwhile.
    if (!leavesLevelZero || !isLeaving()) {
      merge.ifPresent(job -> jobs.add(new Candidate(job, JobPool.L0, 1)));
    }
    if (levelZeroJob != null && leavesLevelZero) {
      jobs.addAll(withBaseLevelJob(levelZeroJob));
    }
    Stream.of(deep.covered(), awaitedBelowLevelZero(), blobs.urgent())
        .flatMap(Optional::stream)
        .forEach(job -> jobs.add(new Candidate(job, JobPool.L0, 1)));
    if (levelZeroJob == null && now.thresholds().isBehind()) {
      blobs.deep().ifPresent(job -> jobs.add(new Candidate(job, JobPool.BACKLOG, 1)));
    }
    return jobs;
  }

  private List<Candidate> deepJobs() {
    List<Candidate> jobs = new ArrayList<>();
    if (levelZeroJob != null && !levelZeroJob.isUrgent() && now.allows(levelZeroJob.job())) {
      jobs.add(levelZeroJob);
    }
    for (int level = 1; level < Levels.COUNT; level++) {
      addDeep(jobs, level);
    }
    if (levelZeroJob == null) {
      // Later: these would hold tables that level 0 needs, and move values that it replaces.
      add(jobs, blobs.deep().or(small::pick), 1);
    }
    if (levelZeroJob == null || !now.allows(levelZeroJob.job())) {
      // First, because it is short, and reads gain from it.
      add(jobs, optionalMerge(), Double.MAX_VALUE);
    }
    return jobs;
  }

  private void add(List<Candidate> jobs, Optional<Compaction> job, double worth) {
    job.map(small::widen).ifPresent(due -> jobs.add(new Candidate(due, JobPool.DEEP, worth)));
  }

  /** The oldest runs that are urgent, or else the oldest that are due. */
  private @Nullable Candidate bestLevelZeroJob() {
    List<Candidate> due =
        zero.groups().stream()
            .flatMap(group -> Stream.ofNullable(judge(group)))
            .filter(next ->
                next.job().inputs().stream().noneMatch(run -> now.noSpace().contains(run.number())))
            .toList();
    return due.stream()
        .filter(next -> now.allows(next.job()))
        .min(Comparator.comparing(next -> !next.isUrgent()))
        .map(next -> new Candidate(small.widen(next.job()), next.pool(), next.worth()))
        .or(() -> due.stream().filter(next -> next.job().reason() == Reason.SIZE).findFirst())
        .orElse(null);
  }

  /** Null unless the runs should be compacted into a lower level. */
  private @Nullable Candidate judge(LevelZeroJobs.Group group) {
    TableMetadata seed = group.seed();
    boolean awaited = now.flags().awaited().contains(seed.number());
    boolean garbage = awaited || gain.paysForGarbage(0, seed);
    Compaction job = BlobGcJobs.alongWith(zero.levelZeroJob(group, Reason.SIZE), now);
    double worth = Math.max(zero.isBegun(seed) ? 1 : 0, worthForSize(job));
    if (worth >= 1 && (garbage || zero.isBegun(seed) || throttled || !blobs.freeMoreThan(job))) {
      boolean frees = garbage || job.inputs().stream().anyMatch(run -> gain.paysForGarbage(0, run));
      return new Candidate(
          frees ? job.because(Reason.TOMBSTONES) : job, awaited ? JobPool.L0 : poolOf(job), worth);
    }
    if (garbage || isOld(seed)) {
      Compaction step = zero.toBase(group.runs(), garbage ? Reason.TOMBSTONES : Reason.AGE);
      return new Candidate(step, awaited ? JobPool.L0 : poolOf(step), 1);
    }
    return isCompactedWhenQuiet(0) && gain.isAffordable(job)
        ? new Candidate(job.because(Reason.SPACE), poolOf(job), 1)
        : null;
  }

  /** Fewer tables than the trigger wait for more: a job has its fsyncs however little it moves. */
  private double worthForSize(Compaction job) {
    List<TableMetadata> idle = zero.idle();
    if (now.thresholds().isBehind() && isBeyondHalf(idle)) {
      return Math.max(1, gain.worthOfCompacting(job));
    }
    boolean large =
        idle.size() > 1
            && Levels.bytes(idle) / now.thresholds().limitFactor()
                >= options.get(EngineOption.LEVEL_BASE_BYTES);
    boolean many = idle.size() >= options.l0CompactionTrigger();
    if (!(many || large) || now.is(Load.PEAK_WITHOUT_OVERLAP)) {
      return 0;
    }
    boolean earned = !LevelZeroJobs.isSmall(levels, options) || gain.isAffordable(job);
    boolean limit = options.maxL0Runs() == 1 || (large && earned);
    return Math.max(limit ? 1 : 0, gain.worthOfCompacting(job));
  }

  /**
   * Whether runs hold so much that writes would be slowed if those of all engines did. They are
   * then compacted however few they are, as after an ingest, or writes would stay throttled.
   */
  private boolean isBeyondHalf(List<TableMetadata> runs) {
    long data = Levels.rawBytes(levels.tables(Levels.LAST));
    return 2 * Levels.rawBytes(runs) > data * now.thresholds().limitFactor();
  }

  /**
   * In a leveled tree, only this job bounds level 0. In a tiered one it can wait, unless it is as
   * short as a merge of runs, or space runs out.
   */
  private JobPool poolOf(Compaction job) {
    if (!options.isTiered()
        || job.rewritten().isEmpty()
        || job.bytes() <= options.get(EngineOption.TARGET_FILE_BYTES)) {
      return JobPool.L0;
    }
    boolean runsOut =
        backlog() > 1
            || throttled
            || now.thresholds().isBehind()
            || job.bytes() > now.diskSpace().bytes();
    return runsOut ? JobPool.BACKLOG : JobPool.DEEP;
  }

  /** The size of level 0, in sizes of what it is merged with. A small tree tolerates more. */
  private double backlog() {
    long under = Levels.uncompressedBytes(LevelZeroJobs.mergedWith(levels, options));
    long min =
        options.isTiered()
            ? options.get(EngineOption.LEVEL_BASE_BYTES)
            : options.get(EngineOption.TARGET_FILE_BYTES);
    return (double) Levels.uncompressedBytes(levels.tables(0))
        / Math.max(under, min)
        / now.thresholds().limitFactor();
  }

  /** An oversized base level is compacted alternately with level 0, or before it. */
  private List<Candidate> withBaseLevelJob(Candidate own) {
    int base = targets.baseLevel();
    double over =
        levels.bytes(base)
            / Math.max(targets.bytes(base), (double) options.get(EngineOption.LEVEL_BASE_BYTES));
    Optional<Compaction> baseJob =
        over > SHRINK_BASE_AT
            ? deep.shrink(base, Reason.BASE)
            : new AppendedRuns(below, options).sinks().findFirst();
    if (baseJob.isEmpty()) {
      return List.of(own);
    }
    Compaction job = baseJob.get().isFree() ? baseJob.get() : baseJob.get().because(Reason.BASE);
    Candidate first = new Candidate(job, own.pool(), 1);
    return job.isFree() || over > SHRINK_BASE_FIRST_AT ? List.of(first) : List.of(own, first);
  }

  /** The merge that keeps writers from a stall. It leaves a long merge its runs. */
  private Optional<Compaction> urgentMerge(CompactionContext withDeep) {
    if (now.is(Load.PEAK_WITHOUT_OVERLAP)) {
      return Optional.empty();
    }
    List<Candidate> kept =
        withDeep.running().stream().filter(job -> job.isUrgent() || job.leavesLevelZero()).toList();
    LevelZeroJobs runs = new LevelZeroJobs(now.with(kept, now.noSpace()), options);
    int max = options.urgentL0Runs();
    boolean leaving = isLeaving();
    // Above damage, few runs would be rewritten ever more often until the repair.
    int min = leaving && !now.damaged().isEmpty() ? RUNS_BEHIND_DAMAGE : 0;
    return runs.merge(Math.max(max, min), leaving ? max : 0)
        .or(() -> throttled ? runs.merge(2, 0) : Optional.empty());
  }

  /**
   * Whether the compaction into a lower level takes the place of a merge of runs, because it has
   * the same threads.
   */
  private boolean isLeaving() {
    return levelZeroJob != null && levelZeroJob.pool() == JobPool.L0;
  }

  /** A merge for the sake of reads. A quiet engine has the bandwidth for more of them. */
  private Optional<Compaction> optionalMerge() {
    if (!options.isTiered() || now.is(Load.PEAK_WITHOUT_OVERLAP)) {
      return Optional.empty();
    }
    Optional<Compaction> early =
        now.is(Load.QUIET)
            ? zero.merge(options.l0CompactionTrigger(), 0).filter(gain::leavesReserve)
            : Optional.empty();
    return early.or(() -> zero.merge(options.maxL0Runs(), 0).filter(gain::isAffordable));
  }

  /** From the top, so that each level is rewritten once. */
  private Optional<Compaction> awaitedBelowLevelZero() {
    Set<Long> awaited = now.flags().awaited();
    Optional<Compaction> job = Optional.empty();
    for (int level = 1; level < Levels.COUNT && job.isEmpty(); level++) {
      job = deep.cheapest(level, table -> awaited.contains(table.number()), Reason.RANGES);
    }
    return job;
  }

  private void addDeep(List<Candidate> jobs, int level) {
    add(
        jobs,
        deep.cheapest(level, table -> gain.paysForGarbage(level, table), Reason.TOMBSTONES),
        1);
    if (level == Levels.LAST) {
      return;
    }
    double over = overTarget(level);
    if (over > 1 || (over > 0 && new AppendedRuns(below, options).isAppended(level))) {
      // What moves into a full level rewrites more of it, and has to move on again.
      double worth = targets.bytes(level) == 0 ? 1 : over / Math.max(1, overTarget(level + 1));
      add(jobs, deep.shrink(level, Reason.SIZE), Math.max(1, worth));
    } else if (isCompactedWhenQuiet(level)) {
      add(jobs, deep.cheapest(level, table -> true, Reason.SPACE).filter(gain::isAffordable), 1);
    }
    add(jobs, deep.cheapest(level, this::isOld, Reason.AGE), 1);
  }

  private double overTarget(int level) {
    long bytes = deep.idleBytes(level);
    return bytes == 0 ? 0 : bytes / targets.bytes(level);
  }

  /** A quiet engine compacts the fullest of its upper levels, while those hold too much. */
  private boolean isCompactedWhenQuiet(int level) {
    return now.is(Load.QUIET)
        && CompactionDebt.fullestUpperLevel(levels) == level
        && CompactionDebt.idleBytes(levels) > 0;
  }

  /**
   * A date as far in the future counts too: a clock was wrong, and the table might stay for years.
   */
  private boolean isOld(TableMetadata table) {
    return options.get(EngineOption.FILE_TTL_SECONDS) > 0
        && Math.min(table.createdSeconds(), now.nowSeconds()) > 0
        && Math.abs(now.nowSeconds() - table.createdSeconds())
            >= options.get(EngineOption.FILE_TTL_SECONDS);
  }
}
