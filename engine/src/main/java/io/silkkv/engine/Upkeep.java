package io.silkkv.engine;

import io.silkkv.engine.api.EngineIoException;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.reclaim.Reclaimer;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.EngineIo;
import io.silkkv.engine.scheduler.IoJob;
import io.silkkv.engine.scheduler.Lane;
import io.silkkv.engine.scrub.Scrubber;
import io.silkkv.engine.version.ObsoleteFiles;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What an engine does because time has passed and not because it was written to: it looks for
 * compactions that have become due, asks for a flush of old writes, reclaims what deletes have
 * left, verifies tables and removes files at their pace. The {@link Heartbeat} calls {@link #look},
 * from one thread at a time; the jobs run on their lanes.
 */
final class Upkeep {
  private static final Logger LOG = LoggerFactory.getLogger(Upkeep.class);

  /** Time between two looks for compactions that nothing but time has made due. */
  private static final long LOOK_SECONDS = 10;

  private final String name;
  private final EngineResources resources;
  private final Scrubber scrubber;
  private final Reclaimer reclaimer;
  private final ObsoleteFiles obsoleteFiles;
  private final EngineIo io;
  private final Engine engine;
  private final BackgroundJobs.Slot scrubs;
  private final BackgroundJobs.Slot surveys;

  /** The uptime at which compactions were last asked for because of the time. */
  private volatile long lookedSeconds = -LOOK_SECONDS;

  /**
   * The engine that is looked after.
   *
   * @param stopped whether it does nothing any more
   * @param failed takes whatever a job failed with
   * @param note takes note of what was written, and of why new writes are refused now
   * @param compact looks for compactions soon
   * @param flushOld asks for a flush if writes have been in memory for too long
   */
  record Engine(
      BooleanSupplier stopped,
      Consumer<Throwable> failed,
      Runnable note,
      Runnable compact,
      Runnable flushOld) {}

  Upkeep(
      String name,
      EngineResources resources,
      Scrubber scrubber,
      Reclaimer reclaimer,
      ObsoleteFiles obsoleteFiles,
      EngineIo io,
      Engine engine) {
    this.name = name;
    this.resources = resources;
    this.reclaimer = reclaimer;
    this.scrubber = scrubber;
    this.obsoleteFiles = obsoleteFiles;
    this.io = io;
    this.engine = engine;
    this.scrubs = resources.jobs().slot(Lane.SCRUB, this::scrubNext);
    this.surveys = resources.jobs().slot(Lane.SCRUB, this::survey);
  }

  /** Asks for the work that is due. Does not wait. */
  void look() {
    if (engine.stopped().getAsBoolean()) {
      return;
    }
    engine.note().run();
    long seconds = resources.clocks().uptimeSeconds();
    if (seconds - lookedSeconds >= LOOK_SECONDS) {
      // Tables grow old, views are closed, writes cease: nobody tells.
      lookedSeconds = seconds;
      engine.compact().run();
    }
    if (scrubber.due(resources.nanoTime().getAsLong())) {
      scrubs.request();
    }
    if (reclaimer.due(resources.room().isUnblocking())) {
      surveys.request();
    }
    engine.flushOld().run();
    obsoleteFiles.resume();
  }

  private void scrubNext() {
    try {
      if (!engine.stopped().getAsBoolean()) {
        io.run(job(IoClass.SCRUB), scrubber::run);
      }
    } catch (EngineIoException e) {
      // Nothing was changed, so nothing is in doubt: who needs the data will meet the error.
      LOG.warn("cannot verify an SST file of {}", name, e);
    } catch (RuntimeException | Error e) {
      engine.failed().accept(e);
    }
  }

  /** Removes files that nobody needs any more. Runs on the cleanup lane. */
  void deleteObsolete() {
    run(IoClass.DELETE, obsoleteFiles::deletePending);
  }

  private void survey() {
    if (!engine.stopped().getAsBoolean()) {
      run(IoClass.SCRUB, () -> reclaimer.run(resources.room().isUnblocking()));
    }
  }

  private void run(IoClass why, Runnable work) {
    try {
      io.run(
          job(why),
          () -> {
            work.run();
            return 0;
          });
    } catch (RuntimeException | Error e) {
      engine.failed().accept(e);
    }
  }

  private IoJob.Description job(IoClass why) {
    return new IoJob.Description(why, 0, 0, () -> 0, engine.stopped());
  }

  /** No table is read after this. Files may still be removed. */
  void close() {
    scrubs.close();
    surveys.close();
  }
}
