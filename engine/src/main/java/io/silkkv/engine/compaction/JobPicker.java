package io.silkkv.engine.compaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.sstable.KeySketch;
import io.silkkv.engine.version.DamagedTables;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveSequences;
import io.silkkv.engine.version.TableStore;
import io.silkkv.engine.version.Version;
import io.silkkv.engine.version.VersionSet;
import io.silkkv.engine.volume.TableRoom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses an engine's next compaction for each lane, and knows those under way.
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
final class JobPicker {
  /** The jobs of a trim may wait for disk space without limit. */
  private static final long TRIM_SECONDS = 60;

  /** Deeper jobs that one run considers while none fits. */
  private static final int MOST_TRIES = 8;

  private final TableStore store;
  private final VersionSet versions;
  private final DamagedTables damaged;
  private final Supplier<CompactionOptions> options;
  private final EngineClocks clocks;
  private final CompactionScheduler.Callbacks callbacks;
  private final WriteActivity activity;
  private final WritePeak peak = new WritePeak();
  private final SpaceBudget.Share share;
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

  /**
   * The last answer of {@link #waitsForOverlap}: the I/O scheduler asks a hundred times a second.
   */
  private volatile @Nullable Waiting waiting;

  private record Waiting(Version version, CompactionOptions options, boolean holds) {}

  @GuardedBy("lock")
  private final Integer[] passedOver = new Integer[DeepPicker.REASONS];

  JobPicker(
      TableStore store,
      VersionSet versions,
      DamagedTables damaged,
      Supplier<CompactionOptions> options,
      EngineClocks clocks,
      SpaceBudget.Share share,
      CompactionScheduler.Callbacks callbacks) {
    this.share = share;
    this.store = store;
    this.versions = versions;
    this.damaged = damaged;
    this.options = options;
    this.clocks = clocks;
    this.callbacks = callbacks;
    this.activity = new WriteActivity(clocks.uptimeSeconds());
    Arrays.fill(passedOver, 0);
  }

  boolean waitsForRoom() {
    synchronized (lock) {
      return shortage.exists();
    }
  }

  boolean isIdle() {
    return idle;
  }

  void flushed() {
    activity.flushed(clocks.uptimeSeconds());
  }

  /** Returns whether a peak of writes has ended. */
  boolean noteWrites(long total, NodeWrites node) {
    activity.follow(total - notedBytes, node, clocks.uptimeSeconds());
    boolean wasPeak = peak.lasts();
    peak.follow(total - notedBytes, options.get().levelBaseBytes());
    notedBytes = total;
    return wasPeak && !peak.lasts();
  }

  long idleSeconds() {
    return activity.idleSeconds(clocks.uptimeSeconds());
  }

  void reclaim(Set<Long> tables) {
    reclaimable = Set.copyOf(tables);
  }

  /** Replaces a trim that is under way, and shares its future. */
  CompletableFuture<Void> beginTrim(Slice start, Slice end) {
    CompletableFuture<Void> over;
    synchronized (lock) {
      over = trim == null ? new CompletableFuture<>() : trim.over();
      trim = new Trim(start.copy(), end.copy(), clocks.uptimeSeconds() + TRIM_SECONDS, over);
      if (!trim.tables(versions.durable().version().levels()).isEmpty()) {
        running.stream().filter(work -> !work.isUrgent()).forEach(RunningJob::giveUp);
      }
    }
    return over;
  }

  boolean isTrimming() {
    return trim != null;
  }

  /**
   * Ends the trim once it is done, or out of time, or no job can do more for it: a view or damage
   * is in the way. Returns the one that has ended.
   */
  @Nullable Trim endTrimIfOver() {
    Trim ending = trim;
    if (ending != null
        && (callbacks.stopped().getAsBoolean()
            || clocks.uptimeSeconds() >= ending.untilSeconds()
            || ending.tables(versions.durable().version().levels()).isEmpty()
            || isStuck(ending))) {
      synchronized (lock) {
        trim = ending.equals(trim) ? null : trim;
      }
      return ending;
    }
    return null;
  }

  boolean isAtRest() {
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

  /** Takes no lock. */
  boolean waitsForOverlap(Version version) {
    CompactionOptions now = options.get();
    Waiting last = waiting;
    if (last == null || last.version != version || !last.options.equals(now)) {
      List<KeySketch> sketches = OverlapWait.sketches(version.tables(0));
      last = new Waiting(version, now, OverlapWait.holds(version.levels(), sketches, now));
      waiting = last;
    }
    return last.holds && peak.lasts();
  }

  void noteShortage(RunningJob work) {
    // Its outputs are about to be deleted, which is no reason to try again.
    long room = callbacks.room().offer().atMost() + work.job().place().room().written();
    Levels levels = versions.durable().version().levels();
    synchronized (lock) {
      shortage.add(work.compaction(), levels, new TableRoom.Offer(0, room, 0));
    }
  }

  @Nullable RunningJob pickLevelZero() {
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

  @Nullable RunningJob pickDeeper() {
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

  boolean deeperMayGoOn() {
    synchronized (lock) {
      boolean may = deeperMayGoOn;
      deeperMayGoOn = false;
      return may;
    }
  }

  @GuardedBy("lock")
  private Situation situation(Version version, LiveSequences live) {
    Levels levels = version.levels();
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
        clocks.wall().instant().getEpochSecond(),
        List.of(passedOver),
        activity.isQuiet(clocks.uptimeSeconds()),
        peak.lasts(),
        toMove,
        share.dueRatio(options.get()));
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

  void finish(RunningJob work) {
    synchronized (lock) {
      running.remove(work);
    }
    work.job().release();
  }
}
