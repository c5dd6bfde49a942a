package io.silkkv.engine.compaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineStats.Written;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.VolumeException;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.EngineIo;
import io.silkkv.engine.scheduler.IoJob;
import io.silkkv.engine.scheduler.Lane;
import io.silkkv.engine.sstable.KeySketch;
import io.silkkv.engine.version.BlobCensus;
import io.silkkv.engine.version.DamagedTables;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveSequences;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.version.TableStore;
import io.silkkv.engine.version.Version;
import io.silkkv.engine.version.VersionSet;
import io.silkkv.engine.volume.TableRoom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the compactions of one engine: a bounded number of level 0 and of the deeper levels at a
 * time, on their lanes, never with a table or a range of results in common. A large job of level 0
 * is cut into key ranges, which the other threads of the lane work on as long as they have nothing
 * else to do.
 *
 * <p>Level 0 does not wait for deeper jobs. One that is in its way gives up, keeps the tables that
 * it has finished, and is started again later for the rest; until level 0 is through, no other
 * takes tables of the base level. Writes without pause could so keep the base level from its turn,
 * and each job of level 0 would rewrite more of it. Therefore the lane of level 0 itself moves a
 * table out of a base level that is {@value DeepPicker#RELIEF_AT} times too large, in turns with
 * its own jobs, and out of one that is {@value DeepPicker#RELIEF_FIRST_AT} times too large before
 * them.
 *
 * <p>Blob files are drained by deeper jobs when nothing else is due, and on the lane of level 0, in
 * turns with its jobs, when that is urgent ({@link BlobPicker}). {@link SmallFiles} are merged
 * along with other jobs, or last of all.
 *
 * <p>A {@link Trim} runs on the lane of level 0 too, because the deeper lane may be paused or
 * deferred. The engine has no job on that lane meanwhile, unless it is short of disk space.
 *
 * <p>So does a {@link RangePurge}, in turns with the lane's own jobs. Deeper jobs in its way give
 * up.
 *
 * <p>A job leases its room on the disk first. One that does not fit becomes a {@link Portion}, or
 * waits ({@link Shortage}).
 *
 * <p>Thread-safe. Under its lock it asks for the open views and looks at jobs; no file is touched.
 */
public final class CompactionScheduler {
  /** The jobs of a trim may wait for disk space without limit. */
  private static final long TRIM_SECONDS = 60;

  /** Priority of a shard merge's compaction: that of an L0 at four times its trigger. */
  private static final double TRIM_URGENCY = 4;

  /** Deeper jobs that one run considers while none fits. */
  private static final int MOST_TRIES = 8;

  private final TableStore store;
  private final VersionSet versions;
  private final Supplier<CompactionOptions> options;
  private final InstantSource clock;
  private final DamagedTables damaged;
  private final Callbacks callbacks;
  private final List<BackgroundJobs.Slot> slots = new ArrayList<>();
  private final List<BackgroundJobs.Slot> levelZeroSlots = new ArrayList<>();
  private final WriteActivity activity;
  private final WritePeak peak = new WritePeak();
  private final Object lock = new Object();

  /** Jobs under way. */
  @GuardedBy("lock")
  private final List<RunningJob> running = new ArrayList<>();

  @GuardedBy("lock")
  private final Shortage shortage = new Shortage();

  /** Level 0 is due and waits for tables that a deeper job has or had. */
  @GuardedBy("lock")
  private boolean levelZeroWaits;

  /** The last job of the level 0 lane made the base level larger. */
  @GuardedBy("lock")
  private boolean reliefIsNext;

  /** The last job of the level 0 lane drained no blob file. */
  @GuardedBy("lock")
  private boolean drainIsNext;

  /** The last job of the level 0 lane purged no range tombstones. */
  @GuardedBy("lock")
  private boolean purgeIsNext;

  /** A purge waits for deeper jobs to give up, and no other may start meanwhile. */
  @GuardedBy("lock")
  private boolean purgeWaits;

  /** The lane of level 0 last found nothing to do or to wait for. Written under the lock. */
  private volatile boolean idle;

  /** Level 0 has stopped to wait without a job of its own: nobody else would wake the others. */
  @GuardedBy("lock")
  private boolean deeperMayGoOn;

  /** Replaced as a whole by {@link #reclaim}. */
  private volatile Set<Long> reclaimable = Set.of();

  /** Written under the lock. */
  private volatile @Nullable Trim trim;

  /** What had been written at the last heartbeat. Used by its thread only. */
  private long notedBytes;

  /** Figures of the last tree asked for: the I/O scheduler asks a hundred times a second. */
  private volatile @Nullable Known known;

  private record Known(Levels levels, CompactionOptions options, long debtBytes, long treeBytes) {}

  /** The same for {@link #waitsForOverlap}. */
  private volatile @Nullable Waiting waiting;

  private record Waiting(Version version, CompactionOptions options, boolean holds) {}

  /** What jobs have written to each level. */
  @GuardedBy("lock")
  private final Written[] written = new Written[Levels.COUNT];

  @GuardedBy("lock")
  private final Integer[] passedOver = new Integer[DeepPicker.REASONS];

  /**
   * What a job needs from the engine around it.
   *
   * @param live sequences of open views; asked under the scheduler's lock
   * @param install publishes a version
   * @param stopped whether jobs should give up
   * @param failed takes whatever a job failed with
   * @param purge whether range tombstones take too much heap; takes no lock
   * @param io where jobs are announced
   * @param room of the disk; never asked for an offer under the scheduler's lock
   */
  public record Callbacks(
      Supplier<LiveSequences> live,
      Consumer<Version> install,
      BooleanSupplier stopped,
      Consumer<Throwable> failed,
      BooleanSupplier purge,
      EngineIo io,
      TableRoom room) {}

  /**
   * @param damaged tables to leave alone, and where those go that turn out to be
   * @param options as of now; a job keeps those that it was picked with
   * @param clock tells the age of tables
   */
  public CompactionScheduler(
      TableStore store,
      VersionSet versions,
      DamagedTables damaged,
      Supplier<CompactionOptions> options,
      BackgroundJobs jobs,
      InstantSource clock,
      Callbacks callbacks) {
    this.store = store;
    this.versions = versions;
    this.damaged = damaged;
    this.options = options;
    this.clock = clock;
    this.callbacks = callbacks;
    this.activity = new WriteActivity(clock.instant().getEpochSecond());
    Arrays.fill(passedOver, 0);
    Arrays.fill(written, Written.NONE);
    CompactionOptions first = options.get();
    for (int i = 0; i < first.maxL0Jobs(); i++) {
      levelZeroSlots.add(jobs.slot(Lane.L0, () -> runNext(this::pickLevelZero), this::urgency));
    }
    slots.addAll(levelZeroSlots);
    for (int i = 0; i < first.maxDeepJobs(); i++) {
      slots.add(jobs.slot(Lane.DEEP, () -> runNext(this::pickDeeper)));
    }
  }

  /** Looks for work soon. The caller holds no lock. */
  public void request() {
    slots.forEach(BackgroundJobs.Slot::request);
  }

  /** As {@link #request}, but a tree at rest wakes no thread. The caller holds no lock. */
  public void requestIfDue() {
    if (!isAtRest()) {
      request();
    }
  }

  /** Looks for work soon, if some waits for room on the disk. The caller holds no lock. */
  public void requestIfShort() {
    boolean waits;
    synchronized (lock) {
      waits = shortage.exists();
    }
    if (waits) {
      request();
    }
  }

  private boolean isAtRest() {
    Version version = versions.durable().version();
    Levels levels = version.levels();
    if (levels.equals(Levels.EMPTY)) {
      return true;
    }
    TableRoom.Offer room = callbacks.room().offer();
    synchronized (lock) {
      Situation now = situation(version, callbacks.live().get());
      CompactionOptions use = options.get();
      BlobPicker blobs = new BlobPicker(now, use);
      return running.isEmpty()
          && blobs.urgent(room).or(() -> blobs.pick(room)).isEmpty()
          && CoveredTables.pick(now, version.ranges()).isEmpty()
          && new LevelZeroPicker(use).pick(now, waitsForOverlap(version)).job().isEmpty()
          && new DeepPicker(use).pick(now, false).isEmpty()
          && new SmallFiles(now.avoiding(RangePurge.heavy(version)), use).pick(room).isEmpty();
    }
  }

  /** A memtable has become a table. The caller holds no lock. */
  public void flushed() {
    activity.flushed(clock.instant().getEpochSecond());
    request();
  }

  /**
   * Takes note of writes, long before they fill a memtable; called by each heartbeat.
   *
   * @param total bytes written since the start
   * @param node where all engines report theirs
   */
  public void noteWrites(long total, NodeWrites node) {
    activity.follow(total - notedBytes, node, clock.instant().getEpochSecond());
    boolean wasPeak = peak.lasts();
    peak.follow(total - notedBytes, options.get().levelBaseBytes());
    notedBytes = total;
    endTrim();
    if (wasPeak && !peak.lasts()) {
      requestIfDue();
    }
  }

  /** For how long the engine has had few writes. */
  public long idleSeconds() {
    return activity.idleSeconds(clock.instant().getEpochSecond());
  }

  /** Compacts the tables of these numbers for the garbage under them. The caller holds no lock. */
  public void reclaim(Set<Long> tables) {
    reclaimable = Set.copyOf(tables);
    if (!tables.isEmpty()) {
      request();
    }
  }

  /** See {@link io.silkkv.engine.api.StorageEngine#trim}. The caller holds no lock. */
  public CompletableFuture<Void> trim(Slice start, Slice end) {
    CompletableFuture<Void> over;
    synchronized (lock) {
      over = trim == null ? new CompletableFuture<>() : trim.over();
      trim =
          new Trim(start.copy(), end.copy(), clock.instant().getEpochSecond() + TRIM_SECONDS, over);
      if (!trim.tables(versions.durable().version().levels()).isEmpty()) {
        running.stream().filter(work -> !work.isUrgent()).forEach(RunningJob::giveUp);
      }
    }
    callbacks.io().wakeStopped();
    callbacks.io().changed();
    request();
    endTrim();
    return over.copy();
  }

  /** Whether somebody waits for a {@link #trim}. Takes no lock. */
  public boolean isTrimming() {
    return trim != null;
  }

  /**
   * Whether a {@link RangePurge} is wanted, and neither a view, damage nor a full disk is known to
   * stop it. Takes no lock.
   */
  public boolean isPurging() {
    return callbacks.purge().getAsBoolean() && !idle && !callbacks.stopped().getAsBoolean();
  }

  /**
   * Once it is done, or out of time, or no job can do more for it: a view or damage is in the way.
   */
  private void endTrim() {
    Trim ending;
    synchronized (lock) {
      ending = trim;
      if (ending == null) {
        return;
      }
    }
    if (callbacks.stopped().getAsBoolean()
        || clock.instant().getEpochSecond() >= ending.untilSeconds()
        || ending.tables(versions.durable().version().levels()).isEmpty()
        || isStuck(ending)) {
      synchronized (lock) {
        trim = ending.equals(trim) ? null : trim;
      }
      ending.over().complete(null);
      callbacks.io().changed();
      request();
    }
  }

  private boolean isStuck(Trim wanted) {
    synchronized (lock) {
      Version version = versions.durable().version();
      Situation now = situation(version, callbacks.live().get());
      CompactionOptions use = options.get();
      return running.isEmpty()
          && CoveredTables.pick(now, version.ranges()).isEmpty()
          && new LevelZeroPicker(use).pick(now, waitsForOverlap(version)).job().isEmpty()
          && new DeepPicker(use).pickFor(wanted, now).isEmpty();
    }
  }

  /** What jobs have written to each level since the start. */
  public List<Written> written() {
    synchronized (lock) {
      return List.of(written);
    }
  }

  /** Sizes that the levels of a tree may have. */
  public LevelTargets targets(Levels levels) {
    return LevelTargets.of(levels, options.get());
  }

  /** Bytes that compaction has to write until a tree has its target shape; an estimate. */
  public long debtBytes(Levels levels) {
    return known(levels).debtBytes;
  }

  /** Size of all files of a tree. */
  public long treeBytes(Levels levels) {
    return known(levels).treeBytes;
  }

  private Known known(Levels levels) {
    CompactionOptions now = options.get();
    Known last = known;
    if (last == null || !last.levels.equals(levels) || !last.options.equals(now)) {
      last =
          new Known(
              levels,
              now,
              Debt.bytes(levels, LevelTargets.of(levels, now), now),
              levels.tableBytes() + BlobCensus.of(levels).fileBytes());
      known = last;
    }
    return last;
  }

  /** Whether level 0 has enough tables for a job, and waits for more. Takes no lock. */
  public boolean waitsForOverlap(Version version) {
    CompactionOptions now = options.get();
    Waiting last = waiting;
    if (last == null || last.version != version || !last.options.equals(now)) {
      List<KeySketch> sketches = OverlapWait.sketches(version.tables(0));
      last = new Waiting(version, now, OverlapWait.holds(version.levels(), sketches, now));
      waiting = last;
    }
    return last.holds && peak.lasts();
  }

  /** Bytes of {@link #debtBytes} kind that are only worked off while nothing is written. */
  public long idleDebtBytes(Levels levels) {
    return UpperShare.excess(levels);
  }

  /** No job starts after this, and those under way have ended. */
  public void close() {
    slots.forEach(BackgroundJobs.Slot::close);
    endTrim();
  }

  private void runNext(Supplier<@Nullable RunningJob> pick) {
    if (callbacks.stopped().getAsBoolean()) {
      return;
    }
    RunningJob work;
    try {
      work = pick.get();
    } catch (RuntimeException | Error e) {
      callbacks.failed().accept(e);
      return;
    }
    if (work == null) {
      if (deeperMayGoOn()) {
        request();
      }
      return;
    }
    if (work.parts().size() > 1) {
      levelZeroSlots.forEach(BackgroundJobs.Slot::request);
    }
    mergeParts(work);
    if (work.leave()) {
      end(work);
      endTrim();
    }
  }

  /** Merges parts until none waits. */
  private void mergeParts(RunningJob work) {
    for (RangeMerge part = work.claim(); part != null; part = work.claim()) {
      RangeMerge mine = part;
      try {
        callbacks
            .io()
            .run(
                description(work, mine),
                () -> {
                  mine.run(work::isStopped);
                  return 0;
                });
      } catch (RuntimeException | Error e) {
        work.fail(e);
      }
    }
  }

  /** Nobody merges any more: the result takes the place of the inputs, or goes. */
  private void end(RunningJob work) {
    boolean again = false;
    try {
      Throwable failure = work.failure();
      if (failure == null
          ? work.lacksRoom() && !work.isFinished()
          : callbacks.room().isCauseOf(failure)) {
        noteShortage(work);
        work.discard();
      } else if (failure != null) {
        work.discard();
        // After the failure of a volume, the next attempt writes to another.
        again = setAside(work, failure) || VolumeException.isBehind(failure);
        if (!again) {
          callbacks.failed().accept(failure);
        }
      } else if (work.isFinished()) {
        commit(work);
        again = true;
      } else if (callbacks.stopped().getAsBoolean()) {
        work.discard();
      } else {
        keepFinished(work);
        again = true;
      }
    } catch (RuntimeException | Error e) {
      callbacks.failed().accept(e);
    } finally {
      finish(work);
    }
    if (again) {
      request();
    }
  }

  private void noteShortage(RunningJob work) {
    // Its outputs are about to be deleted, which is no reason to try again.
    long room = callbacks.room().offer().atMost() + work.job().place().room().written();
    Levels levels = versions.durable().version().levels();
    synchronized (lock) {
      shortage.add(work.compaction(), levels, new TableRoom.Offer(0, room, 0));
    }
  }

  /** Whether it is an input that is damaged; it is left alone from now on. */
  private boolean setAside(RunningJob work, Throwable failure) {
    if (failure instanceof CorruptionException cause) {
      TableMetadata damagedInput = work.job().input(cause.file());
      if (damagedInput != null) {
        damaged.add(damagedInput, cause);
        return true;
      }
    }
    return false;
  }

  private void commit(RunningJob work) {
    if (work.isMove()) {
      work.job().move(callbacks.install());
    } else {
      List<TableFile> outputs = new ArrayList<>();
      work.parts().forEach(part -> outputs.addAll(part.outputs()));
      work.job().commit(outputs, callbacks.install());
    }
    count(work);
  }

  /** A job that gave up, of a single part: only those on the lane of level 0 have more. */
  private void keepFinished(RunningJob work) {
    RangeMerge part = work.parts().get(0);
    Slice end = part.keepFinished();
    if (end != null) {
      work.job().commitBefore(end, part.outputs(), callbacks.install());
      count(work);
    }
  }

  private void count(RunningJob work) {
    Written all = new Written(1, 0, 0, 0);
    for (RangeMerge part : work.parts()) {
      all = all.plus(part.written());
    }
    int level = work.compaction().outputLevel();
    synchronized (lock) {
      written[level] = written[level].plus(all);
    }
  }

  /** Each byte is read and written, unless a table only changes its level. */
  private IoJob.Description description(RunningJob work, RangeMerge part) {
    Compaction compaction = work.compaction();
    boolean shrinksLevelZero = compaction.level() == 0 && compaction.outputLevel() > 0;
    int parts = work.parts().size();
    return new IoJob.Description(
        work.isUrgent() ? IoClass.L0 : IoClass.DEEP,
        shrinksLevelZero ? Levels.bytes(compaction.inputs()) / parts : 0,
        2 * compaction.bytes() / parts,
        work.isUrgent() ? this::urgency : () -> 0,
        work.heldUp(part, clock));
  }

  /** Tables of level 0 as a multiple of the number that starts a merge; more during a trim. */
  private double urgency() {
    double tables = versions.durable().version().tables(0).size();
    return Math.max(tables / options.get().l0CompactionTrigger(), isTrimming() ? TRIM_URGENCY : 0);
  }

  private @Nullable RunningJob pickLevelZero() {
    RunningJob picked;
    boolean waits;
    TableRoom.Offer room = callbacks.room().offer();
    synchronized (lock) {
      for (RunningJob job : running) {
        if (job.isUrgent() && job.join()) {
          return job;
        }
      }
      // Under the lock: a version from before another job's end would name tables that are gone.
      Version version = versions.pin().version();
      // After the version: whoever opens a view later does not need what its tables may drop.
      LiveSequences live = callbacks.live().get();
      Situation now = situation(version, live);
      CompactionOptions use = options.get();
      // On this lane, because the deeper one pauses in a peak.
      Compaction covered = CoveredTables.pick(now, version.ranges()).orElse(null);
      if (covered != null) {
        idle = false;
        return start(version, Portion.of(covered, version, room), use, live, true);
      }
      LevelZeroPicker.Choice choice = new LevelZeroPicker(use).pick(now, waitsForOverlap(version));
      boolean waited = levelZeroWaits || purgeWaits;
      levelZeroWaits = makeWay(choice.inTheWay());
      purgeWaits = false;
      Compaction next = RangePurge.bounded(choice.job().orElse(null), version);
      if (next != null && next.outputLevel() > 0) {
        Compaction relief = new DeepPicker(use).relief(now, reliefIsNext).orElse(null);
        reliefIsNext =
            relief == null || (reliefIsNext && relief.reason() == Compaction.Reason.SINK);
        next = relief == null ? next : relief;
      }
      shortage.review(version.levels(), room);
      if (next != null) {
        next = new SmallFiles(shortage.shownIn(now), use).widen(next, room);
      }
      Portion portion = fit(next, version, room);
      if (next != null && portion == null) {
        Compaction merge = RangePurge.bounded(shortage.mergeNewest(now, room), version);
        portion = merge == null ? null : new Portion(merge, null, merge.bytes());
      }
      if (choice.inTheWay().isEmpty()) {
        if (portion == null && trim != null) {
          Compaction job = new DeepPicker(use).pickFor(trim, shortage.shownIn(now)).orElse(null);
          portion = fit(job, version, room);
        }
        portion = orPurge(orDrain(portion, now, version, room), now, version, room);
      }
      picked = start(version, portion, use, live, true);
      waits = levelZeroWaits || purgeWaits;
      idle = !waits && running.stream().noneMatch(RunningJob::isUrgent);
      deeperMayGoOn |= waited && !waits;
    }
    if (waits) {
      // Who gives up may be waiting for the volume.
      callbacks.io().wakeStopped();
    }
    return picked;
  }

  /** The lane's own job, or an urgent drain if there is none or it is its turn. */
  @GuardedBy("lock")
  private @Nullable Portion orDrain(
      @Nullable Portion own, Situation now, Version version, TableRoom.Offer room) {
    Portion drain = null;
    if (own == null || drainIsNext) {
      BlobPicker blobs = new BlobPicker(shortage.shownIn(now), options.get());
      drain = fit(blobs.urgent(room).orElse(null), version, room);
    }
    drainIsNext = drain == null && (own != null || drainIsNext);
    return drain == null ? own : drain;
  }

  /** Another job of the lane, or one of a purge if there is none or it is its turn. */
  @GuardedBy("lock")
  private @Nullable Portion orPurge(
      @Nullable Portion other, Situation now, Version version, TableRoom.Offer room) {
    Portion purge = null;
    if (callbacks.purge().getAsBoolean() && (other == null || purgeIsNext)) {
      Set<Long> busy = now.busy();
      List<Compaction> jobs = RangePurge.jobs(version, now, options.get());
      for (int i = 0; i < jobs.size() && purge == null; i++) {
        purge = now.conflicts(jobs.get(i), busy) ? null : fit(jobs.get(i), version, room);
      }
      purgeWaits = purge == null && !jobs.isEmpty() && makeWay(now.inTheWay(jobs.get(0)));
    }
    purgeIsNext = purge == null && (other != null || purgeIsNext);
    return purge == null ? other : purge;
  }

  /** Whether nothing but deeper jobs keeps level 0 waiting; they are told to give up. */
  @GuardedBy("lock")
  private boolean makeWay(List<Compaction> inTheWay) {
    List<RunningJob> blockers =
        running.stream().filter(work -> inTheWay.contains(work.compaction())).toList();
    if (blockers.isEmpty() || blockers.stream().anyMatch(RunningJob::isUrgent)) {
      return false;
    }
    blockers.forEach(RunningJob::giveUp);
    return true;
  }

  private @Nullable RunningJob pickDeeper() {
    TableRoom.Offer room = callbacks.room().offer();
    synchronized (lock) {
      if (purgeWaits || (isTrimming() && !shortage.exists())) {
        return null;
      }
      Version version = versions.pin().version();
      LiveSequences live = callbacks.live().get();
      CompactionOptions use = options.get();
      shortage.review(version.levels(), room);
      Portion portion = null;
      for (int i = 0; i < MOST_TRIES && portion == null; i++) {
        Situation now = shortage.shownIn(situation(version, live));
        DeepPicker.Choice choice = new DeepPicker(use).pick(now, levelZeroWaits).orElse(null);
        if (choice == null) {
          break;
        }
        passedOver[choice.reason()] = 0;
        choice.passedOver().forEach(reason -> passedOver[reason]++);
        portion = fit(new SmallFiles(now, use).widen(choice.compaction(), room), version, room);
      }
      Situation now = situation(version, live);
      if (portion == null && !isLevelZeroNext(now, version)) {
        BlobPicker blobs = new BlobPicker(shortage.shownIn(now), use);
        SmallFiles small =
            new SmallFiles(shortage.shownIn(now).avoiding(RangePurge.heavy(version)), use);
        portion = fit(blobs.pick(room).or(() -> small.pick(room)).orElse(null), version, room);
      }
      return start(version, portion, use, live, false);
    }
  }

  /** A drain would hold tables that level 0 needs, and could move values that it replaces. */
  @GuardedBy("lock")
  private boolean isLevelZeroNext(Situation now, Version version) {
    return levelZeroWaits
        || new LevelZeroPicker(options.get())
            .pick(now, waitsForOverlap(version))
            .job()
            .filter(job -> !shortage.concerns(job))
            .isPresent();
  }

  /** Null when there is no job, or no room for it. */
  @GuardedBy("lock")
  private @Nullable Portion fit(@Nullable Compaction job, Version version, TableRoom.Offer room) {
    if (job == null) {
      return null;
    }
    Portion portion = shortage.concerns(job) ? null : Portion.of(job, version, room);
    if (portion == null) {
      shortage.add(job, version.levels(), room);
    }
    return portion;
  }

  private boolean deeperMayGoOn() {
    synchronized (lock) {
      boolean may = deeperMayGoOn;
      deeperMayGoOn = false;
      return may;
    }
  }

  @GuardedBy("lock")
  private Situation situation(Version version, LiveSequences live) {
    Levels levels = version.levels();
    long now = clock.instant().getEpochSecond();
    Set<Long> toMove = new HashSet<>(reclaimable);
    if (trim != null) {
      toMove.addAll(trim.tables(levels));
    }
    if (callbacks.purge().getAsBoolean() || RangePurge.crowdsLevelZero(version, options.get())) {
      toMove.addAll(RangePurge.levelZero(version));
    }
    return new Situation(
        levels,
        running.stream().map(RunningJob::compaction).toList(),
        damaged.numbers(),
        live,
        now,
        List.of(passedOver),
        activity.isQuiet(now),
        peak.lasts(),
        toMove);
  }

  @GuardedBy("lock")
  private @Nullable RunningJob start(
      Version version,
      @Nullable Portion picked,
      CompactionOptions use,
      LiveSequences live,
      boolean urgent) {
    try {
      if (picked == null) {
        return null;
      }
      IoClass why = urgent ? IoClass.L0 : IoClass.DEEP;
      var place =
          new CompactionJob.Place(store, versions, why, callbacks.room().lease(picked.bytes()));
      CompactionJob job = new CompactionJob(place, version, picked, use, live);
      RunningJob work = new RunningJob(job, urgent, callbacks.stopped());
      running.add(work);
      return work;
    } finally {
      // The job holds the tables that it needs.
      version.release();
    }
  }

  private void finish(RunningJob work) {
    synchronized (lock) {
      running.remove(work);
    }
    work.job().release();
  }
}
