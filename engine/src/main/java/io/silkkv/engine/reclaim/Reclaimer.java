package io.silkkv.engine.reclaim;

import io.silkkv.engine.memtable.MemTable;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.Version;
import io.silkkv.engine.version.VersionSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Frees the space of deleted and shrunk values when no writes push them down the tree. It asks for
 * the flushes and compactions that a {@link GarbageEstimator} finds worth the {@link Effort}. Under
 * load it flushes only for a range tombstone that frees a memtable's worth of tables. Nothing is
 * stored, so a restart comes to the same result.
 *
 * <p>One thread at a time calls {@link #due}, and one at a time {@link #run}.
 */
public final class Reclaimer {
  /** So long with few writes, an engine is idle. */
  private static final long IDLE_SECONDS = 5;

  /** Least time between two estimates of memtables, and so between two flushes for tombstones. */
  private static final long PAUSE_SECONDS = 10;

  /** Least time between two estimates of a tree under load, which changes all the time. */
  private static final long BUSY_PAUSE_SECONDS = 30;

  /** A memtable is sampled again when this part of its entries is new. */
  private static final int NEW_ONE_IN = 4;

  /**
   * The engine whose deletes are meant.
   *
   * @param active the memtable that it writes to
   * @param idleSeconds for how long it has had few writes
   * @param flush asks for a rotation
   * @param compact takes the numbers of all tables that should be compacted
   */
  public record Engine(
      Supplier<MemTable> active,
      LongSupplier idleSeconds,
      Runnable flush,
      Consumer<Set<Long>> compact) {}

  /** What an estimate of a memtable depends on. */
  private record Subject(long lastTombstone, Effort effort) {}

  /** What an estimate of the tables depends on. */
  private record Tree(Levels levels, Effort effort) {}

  /** The last sample of a memtable, which is told from the next by the flush before it. */
  private record Sampled(long flushedSequence, long entries, Effort effort) {}

  private final VersionSet versions;
  private final LongSupplier nanoTime;
  private final Engine engine;

  /** What lies under each sampled table. Confined to {@link #run}. */
  private final Map<Long, Garbage> samples = new HashMap<>();

  // Written by run only.
  private volatile Tree estimated = new Tree(Levels.EMPTY, Effort.BUSY);
  private volatile long estimatedAt;
  private volatile Subject examined = new Subject(0, Effort.BUSY);
  private volatile Sampled sampled = new Sampled(0, 0, Effort.BUSY);
  private volatile long pausedUntil;

  /**
   * @param nanoTime a clock that never goes back, in nanoseconds
   */
  public Reclaimer(VersionSet versions, LongSupplier nanoTime, Engine engine) {
    this.versions = versions;
    this.nanoTime = nanoTime;
    this.engine = engine;
    this.pausedUntil = nanoTime.getAsLong();
    this.estimatedAt = pausedUntil;
  }

  /** Whether something has changed since the last {@link #run}. Does not wait. */
  public boolean due(boolean diskFull) {
    Effort effort = effort(diskFull);
    MemTable memtable = engine.active.get();
    return isOpen(new Subject(memtable.lastTombstone(), effort))
        || isSampleDue(memtable, effort)
        || isTreeDue(effort);
  }

  /** Estimates the garbage in what has changed, and asks for the work that pays. May read files. */
  public void run(boolean diskFull) {
    Effort effort = effort(diskFull);
    Version version = versions.pin().version();
    try {
      if (isTreeDue(effort)) {
        estimateTree(version, effort);
      }
      MemTable memtable = engine.active.get();
      if (isWorthFlushing(memtable, version, effort) && memtable == engine.active.get()) {
        engine.flush.run();
      }
    } finally {
      version.release();
    }
  }

  private void estimateTree(Version version, Effort effort) {
    var estimator = new GarbageEstimator(version, effort);
    Set<Long> tables = estimator.worthCompacting(samples);
    estimatedAt = nanoTime.getAsLong();
    if (estimator.isComplete()) {
      estimated = new Tree(version.levels(), effort);
    }
    engine.compact.accept(tables);
  }

  private boolean isWorthFlushing(MemTable memtable, Version version, Effort effort) {
    if (!memtable.tryRetain()) {
      return false;
    }
    try {
      // Asked first, because an estimate of tombstones begins a pause.
      boolean sampleIsDue = isSampleDue(memtable, effort);
      return tombstonesPay(memtable, version, effort)
          || (sampleIsDue && shrunkValuesPay(memtable, version, effort));
    } finally {
      memtable.release();
    }
  }

  private boolean tombstonesPay(MemTable memtable, Version version, Effort effort) {
    var subject = new Subject(memtable.lastTombstone(), effort);
    if (!isOpen(subject)) {
      return false;
    }
    examined = subject;
    boolean freesMuch =
        version.levels().bytesCovered(0, memtable.ranges()) >= memtable.limitBytes();
    if (!freesMuch && effort == Effort.BUSY) {
      return false;
    }
    pause();
    return freesMuch || new GarbageEstimator(version, effort).tombstonesPayFlush(memtable);
  }

  private boolean shrunkValuesPay(MemTable memtable, Version version, Effort effort) {
    sampled = new Sampled(flushedSequence(), memtable.entryCount(), effort);
    boolean pays = new GarbageEstimator(version, effort).shrunkValuesPayFlush(memtable);
    if (pays) {
      pause();
    }
    return pays;
  }

  private boolean isOpen(Subject subject) {
    return subject.lastTombstone > 0 && !subject.equals(examined) && !isPaused();
  }

  private boolean isSampleDue(MemTable memtable, Effort effort) {
    Sampled last = sampled;
    long known =
        last.flushedSequence == flushedSequence() && last.effort == effort ? last.entries : 0;
    return effort != Effort.BUSY
        && memtable.entryCount() > known + known / NEW_ONE_IN
        && !isPaused();
  }

  private boolean isTreeDue(Effort effort) {
    Levels levels = versions.durable().version().levels();
    long seconds = TimeUnit.NANOSECONDS.toSeconds(nanoTime.getAsLong() - estimatedAt);
    return (effort != Effort.BUSY || seconds >= BUSY_PAUSE_SECONDS)
        && levels.count() > 0
        && !new Tree(levels, effort).equals(estimated);
  }

  private void pause() {
    pausedUntil = nanoTime.getAsLong() + TimeUnit.SECONDS.toNanos(PAUSE_SECONDS);
  }

  private boolean isPaused() {
    // Compared by difference: the clock may overflow.
    return nanoTime.getAsLong() - pausedUntil < 0;
  }

  private long flushedSequence() {
    return versions.durable().flushed().position().sequence();
  }

  private Effort effort(boolean diskFull) {
    if (engine.idleSeconds.getAsLong() < IDLE_SECONDS) {
      return Effort.BUSY;
    }
    return diskFull ? Effort.DISK_FULL : Effort.IDLE;
  }
}
