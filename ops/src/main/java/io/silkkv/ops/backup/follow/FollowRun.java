package io.silkkv.ops.backup.follow;

import io.silkkv.ops.backup.catalog.ArchiveWriter;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.PointName;
import io.silkkv.ops.backup.catalog.RangeSequences;
import io.silkkv.ops.backup.take.ClusterClock;
import io.silkkv.ops.backup.take.PointCutter;
import io.silkkv.ops.base.CommandRuntime;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Task;
import io.silkkv.v1.RecordBackupRequest;
import io.silkkv.v1.SegmentChain;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the points of one watch. The {@link Archiver} has a thread of its own, and so have
 * {@link BaseBackups}. All else is confined to the caller's thread.
 */
final class FollowRun implements AutoCloseable {
  /** It checks that the objects of its points exist, at about so many names for each point. */
  private static final int NAMES_PER_POINT = 1000;

  private static final int MAX_UNCHECKED_POINTS = 60;

  /**
   * Beyond the default interval, so that a point usually has one segment; far within the history of
   * the nodes.
   */
  private static final Duration MAX_SEGMENT_TIME = Duration.ofSeconds(90);

  private final Follower follower;
  private final Follower.Options options;
  private final BackupCatalog catalog;
  private final FollowedCluster cluster;
  private final CommandRuntime runtime;
  private final ExtrapolatedClock dates;
  private final ArchiveWriter writer;
  private final Archiver archiver;
  private final BaseBackups bases;

  private Continuity continuity;
  private @Nullable PointName last;

  /** The base, then all backups, then the objects that were marked, at the last check. */
  private List<String> checkedWith = List.of();

  private long pointsToCheck;
  private boolean warnedOfClock;

  /** What a point is made of. */
  private record Draft(
      PointCutter.Made cut, Instant earliest, Archiver.Stored changes, List<String> backupIds) {}

  /**
   * @param chain ends where the watch begins
   * @param continuity as of a moment up to which the chain is known to be right
   */
  FollowRun(
      Follower follower, FollowedCluster.Feed watch, SegmentChain chain, Continuity continuity) {
    this.follower = follower;
    this.options = follower.options();
    this.catalog = follower.catalog();
    this.cluster = follower.cluster();
    this.runtime = catalog.runtime();
    this.continuity = continuity;
    this.dates = new ExtrapolatedClock(runtime.clock(), runtime::nanoTime);
    this.writer = catalog.archive().begin();
    this.archiver = new Archiver(watch, chain, writer, dates, runtime::nanoTime, MAX_SEGMENT_TIME);
    this.bases = new BaseBackups(follower, archiver, dates);
  }

  /** Makes its points go on with the series and the base of an earlier one. */
  void continueFrom(PointName point) {
    bases.continueOn(point.base());
    last = point;
  }

  /** Ends only with an exception. */
  void follow() throws InterruptedException {
    readNodes();
    try (Task<Void> archiving = Task.start(runtime, "silkkv-follow", archiver::run)) {
      long dueNanos = runtime.nanoTime();
      while (true) {
        if (bases.takeOver() || runtime.nanoTime() - dueNanos >= 0) {
          long began = runtime.nanoTime();
          dueNanos =
              began + (step(archiving) ? options.interval() : options.retryPause()).toNanos();
          bases.pruneIfDue();
        }
        bases.beginIfDue();
        long nanos = Math.min(dueNanos - runtime.nanoTime(), options.retryPause().toNanos());
        var _ = await(bases.ending(), archiving, Duration.ofNanos(nanos));
      }
    }
  }

  /** Returns whether the event has come. Throws what has ended the archiver. */
  private boolean await(CompletableFuture<?> event, Task<?> archiving, Duration limit)
      throws InterruptedException {
    CompletableFuture<Object> either = CompletableFuture.anyOf(event, archiving.end());
    runtime.await(either, limit);
    // Takes it off the two, which may last for months.
    either.complete(event);
    if (archiving.end().isDone()) {
      archiving.result();
    }
    return event.isDone();
  }

  /** Returns whether it has published a point. */
  private boolean step(Task<?> archiving) throws InterruptedException {
    Backup base = bases.present();
    if (base != null && writer.hasLapsed()) {
      throw new OpsException(
          ExitCode.UNAVAILABLE, "the locks in " + catalog + " were not renewed in time");
    }
    Draft draft = null;
    try {
      readNodes();
      draft = base == null ? null : draft(archiving);
    } catch (OpsException e) {
      if (archiving.end().isDone()) {
        throw e;
      }
      follower.passOver("skipped a restore point", e);
    }
    var report = RecordBackupRequest.newBuilder().setBaseDueUnixMillis(bases.due().toEpochMilli());
    if (base == null || draft == null) {
      cluster.report(report.setExpectsPoints(true).build());
      return false;
    }
    check(base, draft);
    PointName point = publish(base, draft);
    cluster.report(report.setPointUnixMillis(point.taken().toEpochMilli()).build());
    follower.listener().published(point, draft.cut().held());
    return true;
  }

  private void readNodes() throws InterruptedException {
    continuity = continuity.followedBy(cluster.continuity());
    ClusterClock time = cluster.clock();
    dates.set(time);
    if (!warnedOfClock) {
      time.warning().ifPresent(follower.listener()::note);
    }
    warnedOfClock = time.warning().isPresent();
  }

  private Draft draft(Task<?> archiving) throws InterruptedException {
    Instant earliest = dates.earliest();
    PointCutter.Made cut = cluster.cut(options.maxHold(), dates::now);
    // A later cut would be further away, so it waits until the watch has caught up or failed.
    CompletableFuture<Archiver.Stored> stored = archiver.reaching(new RangeSequences(cut.point()));
    while (!await(stored, archiving, MAX_SEGMENT_TIME)) {
      follower.listener().note("a restore point still waits for its changes");
      readNodes();
    }
    List<String> backupIds = catalog.ids();
    // Only now: the last of the changes and of the backups must be from the same past as the cut.
    continuity = continuity.followedBy(cluster.continuity());
    return new Draft(cut, earliest, stored.join(), backupIds);
  }

  /**
   * A mark of damage brings the next check forward. So does a new backup, which is what an operator
   * takes after a loss.
   */
  private void check(Backup base, Draft draft) {
    if (!new RangeSequences(draft.cut().point()).covers(new RangeSequences(base))) {
      throw new GapException("the cluster lacks writes of backup " + base.id());
    }
    if (!draft.backupIds().contains(base.id())) {
      throw new GapException("backup " + base.id() + " was deleted");
    }
    List<String> ids =
        Stream.of(List.of(base.id()), draft.backupIds(), new TreeSet<>(catalog.marked()))
            .flatMap(Collection::stream)
            .toList();
    if (--pointsToCheck <= 0 || !ids.equals(checkedWith)) {
      SegmentChain chain = draft.changes().chain();
      // Its description may be damaged too.
      catalog.checkComplete(catalog.read(base.id()));
      catalog.archive().checkComplete(chain);
      long names =
          (long) base.files().size() * draft.backupIds().size()
              + chain.getStretchesList().stream().mapToLong(SegmentChain.Stretch::getCount).sum();
      pointsToCheck =
          Math.min(MAX_UNCHECKED_POINTS, chain.getStretchesCount() + names / NAMES_PER_POINT);
      checkedWith = ids;
    }
  }

  private PointName publish(Backup base, Draft draft) {
    SegmentChain chain = draft.changes().chain();
    PointName before = last;
    var name =
        new PointName(
            base.id(),
            before == null ? base.id() : before.series(),
            before == null ? 0 : before.number() + 1,
            draft.cut().taken().truncatedTo(ChronoUnit.MILLIS),
            options.interval(),
            writer.run(),
            Archiver.lacksIngest(base, chain.getIngestToken()));
    writer.publish(
        name,
        draft.cut().point().toBuilder()
            .setChanges(chain)
            .addAllProcessIds(continuity.processIds())
            .addAllAcceptedLosses(continuity.losses())
            .setNextSegment(draft.changes().nextSegment())
            .setEarliestMillis(draft.earliest().toEpochMilli())
            .setLastBackupId(Collections.max(draft.backupIds()))
            .build());
    last = name;
    return name;
  }

  @Override
  public void close() {
    // An interrupted thread could not delete its locks.
    boolean interrupted = Thread.interrupted();
    try (writer) {
      bases.close();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
