package io.silkkv.engine.maintenance;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.cache.BlockCache;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.read.PublishedState;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.EngineIo;
import io.silkkv.engine.scheduler.IoJob;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.version.DamagedTables;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.ReadStatistics;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.Version;
import io.silkkv.engine.version.VersionSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Preloads an engine's blocks into the cache: first with the indexes and filters of the tables that
 * it has opened but not written, upper levels first, and then with the blocks of keys that its
 * owner expects reads of. All engines of a node share one thread, a table or a list of keys at a
 * time. Thread-safe.
 */
public final class CachePreloader {
  private static final Logger LOG = LoggerFactory.getLogger(CachePreloader.class);

  /**
   * How long one run waits for a busy volume, because it keeps files from being deleted. Then a
   * table is read all the same, and keys are dropped.
   */
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Expected(List<Slice> keys, long untilNanos) {}

  private final BlockCache cache;
  private final LongSupplier nanoTime;
  private final VersionSet versions;
  private final PublishedState state;
  private final DamagedTables damaged;
  private final EngineIo io;
  private final BooleanSupplier stopped;
  private final BackgroundJobs.Slot slot;
  private final AtomicReference<@Nullable Expected> expected = new AtomicReference<>();

  /** The engine's own statistics count only its readers. */
  private final ReadStatistics uncounted = new ReadStatistics();

  /** The cache's misses when the last table was begun. Confined to the slot. */
  private long misses;

  public CachePreloader(
      JobContext context,
      BlockCache cache,
      VersionSet versions,
      PublishedState state,
      DamagedTables damaged) {
    this.cache = cache;
    this.nanoTime = context.clocks().nanoTime();
    this.versions = versions;
    this.state = state;
    this.damaged = damaged;
    this.io = context.io();
    this.stopped = context.stopped();
    this.misses = cache.misses();
    this.slot =
        context.jobs().slot(JobPool.WARM, this::runOnce, () -> expected.get() == null ? 0 : 1);
  }

  /** The tree may have tables that were written elsewhere, or before the start. */
  public void requestIfDue() {
    if (nextTable(versions.durable().version()) != null) {
      slot.request();
    }
  }

  /** Replaces the keys that still wait. */
  public void expect(List<Slice> keys) {
    expected.set(new Expected(keys, nanoTime.getAsLong() + MAX_WAIT_NANOS));
    slot.request();
  }

  private void runOnce() {
    Expected keys = expected.getAndSet(null);
    if (stopped.getAsBoolean()) {
      return;
    }
    try {
      TableFile table = retainNextTable();
      if (table != null) {
        load(table);
        requestIfDue();
      } else if (keys != null) {
        lookUp(keys);
      }
    } catch (EngineException e) {
      // Nothing was changed, so nothing is in doubt: a reader of that data gets the error.
      LOG.warn("cannot preload the block cache", e);
    }
  }

  private @Nullable TableFile retainNextTable() {
    Version version = versions.pin().version();
    try {
      TableFile table = nextTable(version);
      if (table != null) {
        table.retain();
      }
      return table;
    } finally {
      version.release();
    }
  }

  private static @Nullable TableFile nextTable(Version version) {
    for (int level = 0; level < Levels.COUNT; level++) {
      for (TableFile table : version.tables(level)) {
        if (!table.reader().hasOfferedIndexes()) {
          return table;
        }
      }
    }
    return null;
  }

  /**
   * Does not wait for the volume while readers miss the cache. They would fetch the same blocks one
   * by one, and might leave no request unused for minutes.
   */
  private void load(TableFile table) {
    long before = misses;
    misses = cache.misses();
    long until = nanoTime.getAsLong() + MAX_WAIT_NANOS;
    try {
      run(
          () -> isOver(until) || cache.misses() != before,
          () -> table.reader().loadIndexes(stopped));
    } finally {
      table.release();
    }
  }

  private void lookUp(Expected wanted) {
    BooleanSupplier over = () -> isOver(wanted.untilNanos());
    run(
        over,
        () -> {
          for (Slice key : wanted.keys()) {
            // A damaged replica is about to be replaced.
            if (over.getAsBoolean() || damaged.count() > 0 || !cache.acceptsPreloads()) {
              return;
            }
            if (!state.hasUnflushedChange(key, 0)) {
              lookUp(key);
            }
          }
        });
  }

  private void lookUp(Slice key) {
    Version version = versions.pin().version();
    try {
      var _ = version.get(key, Long.MAX_VALUE, IoClass.WARM, uncounted);
    } catch (CorruptionException e) {
      version.files().stream()
          .filter(table -> table.reader().name().equals(e.file()))
          .forEach(table -> damaged.add(table.metadata(), e));
    } finally {
      version.release();
    }
  }

  private boolean isOver(long untilNanos) {
    return stopped.getAsBoolean() || nanoTime.getAsLong() - untilNanos >= 0;
  }

  /**
   * @param stopWaiting whether reads should wait for the volume no longer
   */
  private void run(BooleanSupplier stopWaiting, Runnable reads) {
    io.execute(new IoJob.Description(IoClass.WARM, 0, 0, () -> 0, stopWaiting), reads);
  }

  /** No table is read after this. */
  public void close() {
    slot.close();
  }
}
