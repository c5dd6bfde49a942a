package io.silkkv.engine.reclaim;

import io.silkkv.engine.memtable.MemTable;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.Version;
import io.silkkv.engine.version.VersionSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Makes deletes take effect when no writes push them down the tree. Once an engine is idle, it asks
 * for the flushes and compactions that a {@link GarbageSurvey} finds worth their cost. A range
 * tombstone that frees a memtable's worth of tables is flushed under load too. Nothing is stored,
 * so a restart comes to the same result.
 *
 * <p>One thread at a time calls {@link #due}, and one at a time {@link #run}.
 */
public final class Reclaimer {
  /** So long with few writes, an engine is idle. */
  private static final long IDLE_SECONDS = 5;

  /** Least time between two surveys of memtables, and so between two flushes for tombstones. */
  private static final long PAUSE_SECONDS = 10;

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

  /** What a survey of a memtable depends on. */
  private record Question(long lastTombstone, boolean idle) {}

  private final VersionSet versions;
  private final LongSupplier nanoTime;
  private final Engine engine;

  // Written by run only.
  private volatile Levels surveyedTree = Levels.EMPTY;
  private volatile Question answered = new Question(0, false);
  private volatile long pausedUntil;

  /**
   * @param nanoTime a clock that never goes back, in nanoseconds
   */
  public Reclaimer(VersionSet versions, LongSupplier nanoTime, Engine engine) {
    this.versions = versions;
    this.nanoTime = nanoTime;
    this.engine = engine;
    this.pausedUntil = nanoTime.getAsLong();
  }

  /** Whether something has changed since the last {@link #run}. Does not wait. */
  public boolean due() {
    return isOpen(question(engine.active.get())) || isTreeDue();
  }

  /** Surveys what has changed, and asks for the work that pays. May read files. */
  public void run() {
    Version version = versions.pin().version();
    try {
      if (isTreeDue()) {
        surveyedTree = version.levels();
        engine.compact.accept(new GarbageSurvey(version).worthCompacting());
      }
      MemTable memtable = engine.active.get();
      if (isWorthFlushing(memtable, version) && memtable == engine.active.get()) {
        engine.flush.run();
      }
    } finally {
      version.release();
    }
  }

  private boolean isWorthFlushing(MemTable memtable, Version version) {
    Question question = question(memtable);
    if (!isOpen(question) || !memtable.tryRetain()) {
      return false;
    }
    try {
      answered = question;
      boolean freesMuch =
          version.levels().bytesCovered(0, memtable.ranges()) >= memtable.limitBytes();
      if (!freesMuch && !question.idle) {
        return false;
      }
      pausedUntil = nanoTime.getAsLong() + TimeUnit.SECONDS.toNanos(PAUSE_SECONDS);
      return freesMuch || new GarbageSurvey(version).isWorthFlushing(memtable);
    } finally {
      memtable.release();
    }
  }

  private Question question(MemTable memtable) {
    return new Question(memtable.lastTombstone(), isIdle());
  }

  private boolean isOpen(Question question) {
    // Compared by difference: the clock may overflow.
    return question.lastTombstone > 0
        && !question.equals(answered)
        && nanoTime.getAsLong() - pausedUntil >= 0;
  }

  private boolean isTreeDue() {
    return isIdle() && !versions.durable().version().levels().equals(surveyedTree);
  }

  private boolean isIdle() {
    return engine.idleSeconds.getAsLong() >= IDLE_SECONDS;
  }
}
