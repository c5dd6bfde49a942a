package io.silkkv.ops.backup.follow;

import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.BackupWriter;
import io.silkkv.ops.backup.catalog.PruneGuard;
import io.silkkv.ops.backup.take.BackupRun;
import io.silkkv.ops.base.CommandRuntime;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Task;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The base backups of one run: the one that its points build on, and the next. Taking one may last
 * hours, so that has a thread of its own, and so has the prune after it. All else is confined to
 * the caller's thread.
 */
final class BaseBackups implements AutoCloseable {
  /** A restore keeps the range deletes since its base in memory. More of them make a base due. */
  private static final long RANGE_DELETE_BYTES = 32 << 20;

  /** An ingest that does not pause gets a base once in so many points. */
  private static final int POINTS_PER_BASE_IN_AN_INGEST = 30;

  /** Clocks that differ by less count as right. */
  private static final Duration CLOCK_NOISE = Duration.ofMinutes(1);

  private final Follower follower;
  private final Follower.Options options;
  private final BackupCatalog catalog;
  private final CommandRuntime runtime;
  private final Archiver archiver;
  private final ExtrapolatedClock dates;

  /** Of the base that is under way. Its thread sets it. */
  private final AtomicReference<@Nullable PruneGuard> nextHold = new AtomicReference<>();

  private @Nullable Backup present;
  private @Nullable PruneGuard presentHold;
  private @Nullable Task<BackupRun.Result> next;
  private @Nullable Task<?> prune;
  private boolean pruneIsDue;

  /** Since when it has tried to get a new base; null if it does not. */
  private @Nullable Instant wantedSince;

  /** When the last attempt ended, or else the run began. */
  private long endedNanos;

  BaseBackups(Follower follower, Archiver archiver, ExtrapolatedClock dates) {
    this.follower = follower;
    this.options = follower.options();
    this.catalog = follower.catalog();
    this.runtime = catalog.runtime();
    this.archiver = archiver;
    this.dates = dates;
    this.endedNanos = runtime.nanoTime();
  }

  void continueOn(String id) {
    presentHold = PruneGuard.asBase(catalog, id, follower.listener()::note);
    present = catalog.read(id);
  }

  /** Null until the first is complete. */
  @Nullable Backup present() {
    return present;
  }

  /** Completes when a base has ended that {@link #takeOver} has not seen. */
  CompletableFuture<?> ending() {
    return next == null ? new CompletableFuture<Void>() : next.end();
  }

  /** When the next base is due, or has been. */
  Instant due() {
    Instant scheduled =
        present == null ? dates.now() : present.taken().plus(options.baseInterval());
    return wantedSince == null ? scheduled : Collections.min(List.of(scheduled, wantedSince));
  }

  /**
   * Takes a finished base into use.
   *
   * @return whether it makes more restorable than the one before, so that a point should not wait
   */
  boolean takeOver() throws InterruptedException {
    Task<BackupRun.Result> ended = next;
    if (ended == null || !ended.end().isDone()) {
      return false;
    }
    next = null;
    endedNanos = runtime.nanoTime();
    boolean lacking = present == null || archiver.sinceIngestAfter(present).isPresent();
    try {
      BackupRun.Result taken = ended.result();
      follower.listener().based(taken);
      if (!archiver.switchTo(taken.backup())) {
        return false;
      }
      present = taken.backup();
      presentHold = nextHold.getAndSet(presentHold);
      wantedSince = null;
      pruneIsDue = true;
      return lacking;
    } catch (OpsException e) {
      follower.passOver("the base backup is not complete yet", e);
      return false;
    } finally {
      release(nextHold.getAndSet(null));
    }
  }

  /** To be called after each attempt at a point, which may have made the base before needless. */
  void pruneIfDue() {
    if (pruneIsDue && !isPruning()) {
      pruneIsDue = false;
      prune = Task.start(runtime, "silkkv-prune", Executors.callable(follower.listener()::rebased));
    }
  }

  private boolean isPruning() {
    return prune != null && !prune.end().isDone();
  }

  /** Points use the present base meanwhile. */
  void beginIfDue() {
    if (next == null && !pruneIsDue && !isPruning() && isDue()) {
      wantedSince = Objects.requireNonNullElseGet(wantedSince, dates::now);
      archiver.prepareBase();
      next =
          Task.start(
              runtime, "silkkv-base", () -> follower.cluster().backUp(catalog, this::commit));
    }
  }

  private boolean isDue() {
    Duration rested = Duration.ofNanos(runtime.nanoTime() - endedNanos);
    if (wantedSince != null) {
      return rested.compareTo(present == null ? options.retryPause() : options.interval()) >= 0;
    }
    // Each further SST file of an ingest would outdate the new base.
    return present == null
        || Duration.between(present.taken(), dates.now()).abs().compareTo(options.baseInterval())
            >= 0
        || archiver.chain().getRangeDeleteBytes() > RANGE_DELETE_BYTES
        || archiver
            .sinceIngestAfter(present)
            .filter(quiet ->
                quiet.compareTo(options.retryPause()) >= 0
                    || rested.compareTo(
                            options.interval().multipliedBy(POINTS_PER_BASE_IN_AN_INGEST))
                        >= 0)
            .isPresent();
  }

  /** Held before it exists, so that no prune comes between the base and its first point. */
  private void commit(BackupWriter writer, Backup base) {
    release(nextHold.getAndSet(PruneGuard.asBase(catalog, base.id(), follower.listener()::note)));
    // A clock that is ahead must not make it count before its time.
    Duration doubt = Duration.between(dates.earliest(), dates.now());
    writer.commitAsBase(
        base.withSpacing(
            options.baseInterval().plus(doubt.compareTo(CLOCK_NOISE) > 0 ? doubt : Duration.ZERO)));
  }

  private static void release(@Nullable PruneGuard hold) {
    if (hold != null) {
      hold.close();
    }
  }

  /** Gives up a base that is under way. The next one reuses its files. */
  @Override
  public void close() {
    Stream.of(next, prune).filter(Objects::nonNull).forEach(Task::close);
    release(nextHold.getAndSet(null));
    release(presentHold);
  }
}
