package io.silkkv.engine.compaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.EngineStats.Written;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.EngineIo;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.DamagedTables;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveSequences;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.version.TableStore;
import io.silkkv.engine.version.Version;
import io.silkkv.engine.version.VersionSet;
import io.silkkv.engine.volume.DiskSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the compactions of one engine. It describes the {@link CompactionContext} to its {@link
 * CompactionPicker}, starts a bounded number of jobs in each thread pool, and cancels deep jobs
 * that conflict with urgent ones.
 *
 * <p>Thread-safe. Under its lock it asks for the open views and inspects jobs; no file is touched.
 * Callers hold no lock, unless a method says that it takes none.
 */
public final class CompactionScheduler {
  /** Priority of a shard merge's compaction: that of an L0 at four times its trigger. */
  private static final double TRIM_URGENCY = 4;

  private final TableStore store;
  private final VersionSet versions;
  private final Supplier<CompactionOptions> options;
  private final EngineClocks clocks;
  private final DamagedTables damaged;
  private final Callbacks callbacks;
  private final List<BackgroundJobs.Slot> slots = new ArrayList<>();
  private final SpaceBudget.Share share = new SpaceBudget.Share();
  private final CompactionCredit credit;
  private final Object lock = new Object();

  /** Guarded by the lock, but for the methods that say otherwise. */
  private final CompactionPicker picker;

  private final CompactionBacklog compactionBacklog;

  /** What the share said at the last tick, to which this is confined. */
  private boolean wasBehind;

  @GuardedBy("lock")
  private final List<RunningJob> running = new ArrayList<>();

  /** What jobs have written to each level. */
  private final AtomicReferenceArray<Written> written = new AtomicReferenceArray<>(Levels.COUNT);

  /** Replaced as a whole by {@link #reclaim}. */
  private volatile Set<Long> reclaimable = Set.of();

  /** Written under the lock. */
  private volatile @Nullable Trim trim;

  /** The debt of the last tree asked for: the I/O scheduler asks a hundred times a second. */
  private volatile @Nullable Known known;

  private record Known(Levels levels, CompactionOptions options, double runRatio, long debtBytes) {}

  /**
   * What a job needs from the engine around it.
   *
   * @param live sequences of open views; asked under the scheduler's lock
   * @param install publishes a version
   * @param stopped whether jobs should give up
   * @param failed takes whatever a job failed with
   * @param purge whether range tombstones take too much heap; takes no lock
   * @param io where jobs are announced
   * @param diskSpace of the disk; never asked for an offer under the scheduler's lock
   */
  public record Callbacks(
      Supplier<LiveSequences> live,
      Consumer<Version> install,
      BooleanSupplier stopped,
      Consumer<Throwable> failed,
      BooleanSupplier purge,
      EngineIo io,
      DiskSpace diskSpace) {}

  /**
   * @param damaged tables to leave alone, and where those go that turn out to be
   * @param options as of now; a job keeps those that it was picked with
   */
  public CompactionScheduler(
      TableStore store,
      VersionSet versions,
      DamagedTables damaged,
      Supplier<CompactionOptions> options,
      BackgroundJobs jobs,
      EngineClocks clocks,
      Callbacks callbacks) {
    this.store = store;
    this.versions = versions;
    this.damaged = damaged;
    this.options = options;
    this.clocks = clocks;
    this.callbacks = callbacks;
    this.credit = new CompactionCredit(levels(), clocks.uptimeSeconds());
    this.picker = new CompactionPicker(callbacks.diskSpace());
    this.compactionBacklog = new CompactionBacklog(picker, share);
    IntStream.range(0, Levels.COUNT).forEach(level -> written.set(level, Written.NONE));
    for (JobPool pool : List.of(JobPool.L0, JobPool.BACKLOG)) {
      for (int i = 0; i < options.get().get(EngineOption.MAX_L0_JOBS); i++) {
        slots.add(jobs.slot(pool, () -> runNext(pool), this::urgency));
      }
    }
    for (int i = 0; i < options.get().get(EngineOption.MAX_DEEP_JOBS); i++) {
      slots.add(jobs.slot(JobPool.DEEP, () -> runNext(JobPool.DEEP)));
    }
  }

  private Levels levels() {
    return versions.durable().version().levels();
  }

  /** Schedules a pick of the next jobs. */
  public void request() {
    slots.forEach(BackgroundJobs.Slot::request);
  }

  /** As {@link #request}, but a tree at rest wakes no thread. */
  public void requestIfDue() {
    if (!isAtRest(false)) {
      request();
    }
  }

  /** Schedules a pick, if a job waits for disk space. */
  public void requestIfWaitingForSpace() {
    if (picker.waitsForSpace()) {
      request();
    }
  }

  /**
   * A memtable has become a table.
   *
   * @param total bytes written since the start
   */
  public void flushed(long total) {
    credit.flushed(total, levels(), clocks.uptimeSeconds());
    synchronized (lock) {
      picker.noteFlush();
    }
    request();
  }

  /**
   * Reports the engine's writes and its tree to the node; called by each tick.
   *
   * @param total bytes written since the start
   */
  public void report(long total, NodeWriteLoad node, SpaceBudget budget) {
    boolean peakEnded = credit.noteWrites(total, node, clocks.uptimeSeconds());
    budget.report(share, levels(), options.get());
    endTrim();
    boolean fellBehind = share.isBehind() && !wasBehind;
    wasBehind = share.isBehind();
    if (fellBehind
        || (peakEnded
            && (node.isInIdlePeriod() || options.get().get(EngineOption.L0_OVERLAP_PERCENT) > 0))) {
      requestIfDue();
    }
  }

  /** For how long the engine has had few writes. */
  public long idleSeconds() {
    return credit.idleSeconds(clocks.uptimeSeconds());
  }

  /** Compacts the tables of these numbers for the garbage under them. */
  public void reclaim(Set<Long> tables) {
    reclaimable = Set.copyOf(tables);
    if (!tables.isEmpty()) {
      request();
    }
  }

  /**
   * See {@link io.silkkv.engine.api.StorageEngine#trim}. Replaces a trim that is under way, and
   * shares its future.
   */
  public CompletableFuture<Void> trim(Slice start, Slice end) {
    CompletableFuture<Void> over;
    synchronized (lock) {
      over = trim == null ? new CompletableFuture<>() : trim.over();
      trim = new Trim(start.copy(), end.copy(), clocks.uptimeSeconds() + Trim.MAX_SECONDS, over);
      if (!trim.tables(levels()).isEmpty()) {
        running.stream()
            .filter(work -> !work.start().candidate().isUrgent())
            .forEach(RunningJob::cancel);
      }
    }
    callbacks.io().wakeStopped();
    callbacks.io().changed();
    request();
    endTrim();
    return over.copy();
  }

  /** Ends it once it is done, or out of time, or a view or damage blocks all its jobs. */
  private void endTrim() {
    Trim ending = trim;
    if (ending != null
        && (callbacks.stopped().getAsBoolean()
            || clocks.uptimeSeconds() >= ending.untilSeconds()
            || ending.tables(levels()).isEmpty()
            || isAtRest(true))) {
      synchronized (lock) {
        trim = ending.equals(trim) ? null : trim;
      }
      ending.over().complete(null);
      callbacks.io().changed();
      request();
    }
  }

  /** Whether somebody waits for a {@link #trim}. Takes no lock. */
  public boolean isTrimming() {
    return trim != null;
  }

  /**
   * Whether a {@linkplain RangeTombstones purge} is wanted, and neither a view, damage nor a full
   * disk is known to stop it. Takes no lock.
   */
  public boolean isPurging() {
    return callbacks.purge().getAsBoolean()
        && !hasNoUrgentJob()
        && !callbacks.stopped().getAsBoolean();
  }

  /** Whether no urgent job is due or under way, so level 0 needs no bandwidth. Takes no lock. */
  private boolean hasNoUrgentJob() {
    return picker.hasNoUrgentJob();
  }

  /** The tables of level 0 that count against its limit. Takes no lock. */
  public int runs() {
    return compactionBacklog.runs(levels());
  }

  /** {@link #runs} without those that wait on purpose. Takes no lock. */
  public int pressingRuns() {
    return compactionBacklog.pressingRuns(levels(), options.get());
  }

  /** See {@link io.silkkv.engine.scheduler.EngineLoad#l0Fill}. Takes no lock. */
  public double l0Fill() {
    return compactionBacklog.l0Fill(levels(), options.get());
  }

  /**
   * The engine's account of the node's write rates.
   *
   * @param memtables takes no lock
   */
  public WriteController.Account account(
      WriteController rates, Supplier<WriteController.Memtables> memtables) {
    return rates.account(
        () -> {
          CompactionOptions use = options.get();
          return new WriteController.Load(
              memtables.get(), compactionBacklog.sample(levels(), use, damaged.count() > 0), use);
        },
        share);
  }

  /** What jobs have written to each level since the start. Takes no lock. */
  public List<Written> written() {
    return IntStream.range(0, Levels.COUNT).mapToObj(written::get).toList();
  }

  /** Bytes that compaction has to write until a tree has its target shape. Takes no lock. */
  public long debtBytes(Levels levels) {
    CompactionOptions use = options.get();
    double ratio = share.runRatio(use);
    Known last = known;
    if (last == null || !last.equals(new Known(levels, use, ratio, last.debtBytes))) {
      last = new Known(levels, use, ratio, CompactionDebt.bytes(levels, ratio, use));
      known = last;
    }
    return last.debtBytes;
  }

  /** No job starts after this, and those under way have ended. */
  public void close() {
    slots.forEach(BackgroundJobs.Slot::close);
    synchronized (lock) {
      picker.releaseReservation();
    }
    endTrim();
  }

  private void runNext(JobPool pool) {
    RunningJob work = null;
    try {
      work = callbacks.stopped().getAsBoolean() ? null : pick(pool);
    } catch (RuntimeException | Error e) {
      callbacks.failed().accept(e);
    }
    if (work != null && work.isSplit()) {
      request();
    }
    if (work != null
        && work.merge(() -> CompactionBacklog.urgencyOfJob(pool, urgency()), clocks.nanoTime())) {
      end(work);
    }
  }

  /** The job on which a thread of a pool should work now. */
  private @Nullable RunningJob pick(JobPool pool) {
    DiskSpace.Available diskSpace = callbacks.diskSpace().available();
    synchronized (lock) {
      for (RunningJob work : running) {
        if (work.start().candidate().pool() == pool && work.join()) {
          return work;
        }
      }
      if (pool == JobPool.DEEP && isTrimming() && !picker.waitsForSpace()) {
        return null;
      }
      // Under the lock: a version from before another job's end would name tables that are gone.
      Version version = versions.pin().version();
      try {
        CompactionOptions use = options.get();
        CompactionContext now = context(version, diskSpace, use);
        PartialCompaction.Sizes sizes =
            (at, it, end) -> PartialCompaction.bytesBefore(version.table(at, it.number()), end);
        CompactionPicker.Step step = picker.next(pool, now, use, sizes);
        if (step.conflicts().isEmpty()) {
          return step.start() == null ? null : start(step.start(), version, now.live());
        }
        running.stream()
            .filter(work -> step.conflicts().contains(work.start().candidate()))
            .forEach(RunningJob::cancel);
      } finally {
        // The job holds the tables that it needs.
        version.release();
      }
    }
    // Who gives up may be waiting for the volume.
    callbacks.io().wakeStopped();
    return null;
  }

  @GuardedBy("lock")
  private RunningJob start(CompactionPicker.Start start, Version version, LiveSequences live) {
    IoClass why = start.candidate().isUrgent() ? IoClass.L0 : IoClass.DEEP;
    var place = new CompactionJob.Place(store, versions, why, start.reservation());
    CompactionJob job = new CompactionJob(place, version, start.partial(), options.get(), live);
    RunningJob work = new RunningJob(job, start, callbacks);
    running.add(work);
    compactionBacklog.started(start.candidate(), work::entriesSeen);
    return work;
  }

  private void end(RunningJob work) {
    Compaction job = work.start().candidate().job();
    RunningJob.End end = RunningJob.End.STOPPED;
    try {
      // Outputs that are deleted are no reason to try again.
      long diskSpace =
          callbacks.diskSpace().available().atMost() + work.start().reservation().written();
      end = work.end(damaged);
      if (end == RunningJob.End.COMMITTED) {
        credit.charge(job, work.done());
        written.accumulateAndGet(job.outputLevel(), work.written(), Written::plus);
        if (job.level() == 0 && job.outputLevel() > 0) {
          share.compactedLevelZero(work.written());
        }
      } else if (end == RunningJob.End.NO_SPACE) {
        synchronized (lock) {
          picker.noteNoSpace(job, levels(), diskSpace);
        }
      }
    } catch (RuntimeException | Error e) {
      callbacks.failed().accept(e);
    } finally {
      synchronized (lock) {
        running.remove(work);
        compactionBacklog.ended(
            work.start().candidate(), end == RunningJob.End.COMMITTED, levels());
        picker.finish(work.start());
      }
      work.release();
    }
    if (end == RunningJob.End.COMMITTED || end == RunningJob.End.AGAIN) {
      request();
    }
    endTrim();
  }

  /**
   * Whether no job is under way or due, whether or not the disk has space for it.
   *
   * @param ignoresDeep whether deep jobs that are due do not count
   */
  private boolean isAtRest(boolean ignoresDeep) {
    if (levels().equals(Levels.EMPTY)) {
      return true;
    }
    DiskSpace.Available diskSpace = callbacks.diskSpace().available();
    synchronized (lock) {
      CompactionOptions use = options.get();
      return running.isEmpty()
          && picker.isAtRest(
              context(versions.durable().version(), diskSpace, use), use, ignoresDeep);
    }
  }

  private CompactionContext context(
      Version version, DiskSpace.Available diskSpace, CompactionOptions use) {
    // After the version: whoever opens a view later does not need what its tables may drop.
    LiveSequences live = callbacks.live().get();
    Trim wanted = trim;
    Stream<TableMetadata> awaited =
        Stream.concat(
            Stream.ofNullable(wanted)
                .flatMap(each -> each.tables(version.levels()).stream())
                .filter(table -> live.noneBelow(table.largestSequence())),
            RangeTombstones.toCompact(version, callbacks.purge().getAsBoolean(), live, use));
    var flags =
        new CompactionContext.TableFlags(
            damaged.numbers(),
            numbers(
                version.tables(0).stream().filter(TableFile::isPartial).map(TableFile::metadata)),
            reclaimable,
            numbers(awaited),
            numbers(
                version.levels().byLevel().stream()
                    .flatMap(List::stream)
                    .filter(table -> RangeTombstones.cover(table, version.ranges(), live))),
            RangeTombstones.bytesByTable(version));
    boolean waits =
        OverlapWait.holds(version.levels(), OverlapWait.sketches(version.tables(0)), use);
    CompactionContext.Thresholds thresholds =
        credit.thresholds(use, share, waits, clocks.uptimeSeconds());
    long date = clocks.wall().instant().getEpochSecond();
    return new CompactionContext(
        version.levels(), List.of(), Set.of(), flags, thresholds, diskSpace, live, date);
  }

  private static Set<Long> numbers(Stream<TableMetadata> tables) {
    return tables.map(TableMetadata::number).collect(Collectors.toSet());
  }

  /** More during a trim. */
  private double urgency() {
    return Math.max(
        compactionBacklog.urgency(levels(), options.get()), isTrimming() ? TRIM_URGENCY : 0);
  }
}
