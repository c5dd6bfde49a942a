package io.silkkv.engine.maintenance;

import io.silkkv.engine.api.EngineIoException;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.reclaim.Reclaimer;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.IoJob;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.scrub.Scrubber;
import io.silkkv.engine.version.ObsoleteFiles;
import io.silkkv.engine.volume.DiskSpace;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The work of an engine that time triggers, and not a write: compactions that have become due,
 * flushes of old memtables, garbage estimates, scrubbing, and the paced deletion of files. The
 * {@link Ticker} calls {@link #tick}, from one thread at a time; the jobs run in their thread
 * pools.
 */
public final class PeriodicJobs {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicJobs.class);

  /** Time between two polls for compactions that nothing but time has made due. */
  private static final long POLL_SECONDS = 10;

  private final String name;
  private final JobContext context;
  private final DiskSpace diskSpace;
  private final Scrubber scrubber;
  private final Reclaimer reclaimer;
  private final ObsoleteFiles obsoleteFiles;

  private final Engine engine;
  private final BackgroundJobs.Slot scrubs;
  private final BackgroundJobs.Slot estimates;

  /** The uptime at which compactions were last asked for because of the time. */
  private volatile long polledSeconds = -POLL_SECONDS;

  /**
   * Calls into the engine.
   *
   * @param failed takes whatever a job failed with
   * @param report reports the writes and the stall cause of the engine
   * @param compact schedules compactions that are due
   * @param flushOld asks for a flush if writes have been in memory for too long
   */
  public record Engine(
      Consumer<Throwable> failed, Runnable report, Runnable compact, Runnable flushOld) {}

  public PeriodicJobs(
      String name,
      JobContext context,
      DiskSpace diskSpace,
      Scrubber scrubber,
      Reclaimer reclaimer,
      ObsoleteFiles obsoleteFiles,
      Engine engine) {
    this.name = name;
    this.context = context;
    this.diskSpace = diskSpace;
    this.reclaimer = reclaimer;
    this.scrubber = scrubber;
    this.obsoleteFiles = obsoleteFiles;

    this.engine = engine;
    this.scrubs = context.jobs().slot(JobPool.SCRUB, this::scrubNext);
    this.estimates = context.jobs().slot(JobPool.SCRUB, this::estimate);
  }

  /** Asks for the work that is due. Does not wait. */
  public void tick() {
    if (context.stopped().getAsBoolean()) {
      return;
    }
    engine.report().run();
    long seconds = context.clocks().uptimeSeconds();
    if (seconds - polledSeconds >= POLL_SECONDS) {
      // Tables grow old, views are closed, writes cease: nobody tells.
      polledSeconds = seconds;
      engine.compact().run();
    }
    if (scrubber.due(context.clocks().nanoTime().getAsLong())) {
      scrubs.request();
    }
    if (reclaimer.due(diskSpace.isUnblocking())) {
      estimates.request();
    }
    engine.flushOld().run();
    obsoleteFiles.resume();
  }

  private void scrubNext() {
    try {
      if (!context.stopped().getAsBoolean()) {
        context.io().run(job(IoClass.SCRUB), scrubber::run);
      }
    } catch (EngineIoException e) {
      // Nothing was changed, so nothing is in doubt: a reader of that data gets the error.
      LOG.warn("cannot verify an SST file of {}", name, e);
    } catch (RuntimeException | Error e) {
      engine.failed().accept(e);
    }
  }

  /** Removes files that nobody needs any more. Runs in the cleanup pool. */
  public void deleteObsolete() {
    run(IoClass.DELETE, obsoleteFiles::deletePending);
  }

  private void estimate() {
    if (!context.stopped().getAsBoolean()) {
      run(IoClass.SCRUB, () -> reclaimer.run(diskSpace.isUnblocking()));
    }
  }

  private void run(IoClass why, Runnable work) {
    try {
      context.io().execute(job(why), work);
    } catch (RuntimeException | Error e) {
      engine.failed().accept(e);
    }
  }

  private IoJob.Description job(IoClass why) {
    return new IoJob.Description(why, 0, 0, () -> 0, context.stopped());
  }

  /** No table is read after this. Files may still be removed. */
  public void close() {
    scrubs.close();
    estimates.close();
  }
}
