package io.silkkv.ops.backup.follow;

import io.grpc.StatusRuntimeException;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.PointName;
import io.silkkv.ops.backup.catalog.Timeline;
import io.silkkv.ops.backup.take.BackupRun;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.names.Addressee;
import io.silkkv.v1.RecordBackupRequest;
import io.silkkv.v1.RestorePoint;
import io.silkkv.v1.SegmentChain;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a destination restorable to every interval. It has no state but the destination, so it may
 * be killed at any moment. After an outage it goes on from the latest point; after a {@linkplain
 * GapException gap} it begins a new series of points. Several may run at once, each with a run of
 * its own.
 */
public record Follower(
    BackupCatalog catalog, FollowedCluster cluster, Options options, Listener listener) {
  /**
   * What a follower promises, and what it may cost.
   *
   * @param interval between points
   * @param maxHold a point that would hold writes for longer is skipped
   * @param baseInterval between base backups; bounds the changes that a restore reads
   */
  public record Options(Duration interval, Duration maxHold, Duration baseInterval) {
    /** After a failure. */
    Duration retryPause() {
      return Collections.min(List.of(interval.dividedBy(4), Duration.ofSeconds(15)));
    }
  }

  /** Receives the follower's events, on any thread. */
  public interface Listener {
    void note(String text);

    void based(BackupRun.Result base);

    void published(PointName point, Duration held);

    /** A new base is in use, so older ones may be pruned. May take long. */
    void rebased();
  }

  /**
   * Lets the cluster expect points. Comes before any access to the destination, so that its refusal
   * is not silent either.
   *
   * @throws OpsException when the cluster cannot be reached
   */
  public void announce() throws InterruptedException {
    var _ = cluster.continuity();
    cluster.report(RecordBackupRequest.newBuilder().setExpectsPoints(true).build());
  }

  /**
   * Runs until the thread is interrupted.
   *
   * @throws OpsException when the destination cannot be reached at the start, or when it or the
   *     cluster refuses in a way that waiting does not change
   */
  public void run() throws InterruptedException {
    var unusedIds = catalog.ids();
    Optional<PointName> deadEnd = Optional.empty();
    boolean afterGap = false;
    while (true) {
      try {
        Optional<PointName> latest = latestPoint();
        deadEnd = afterGap ? latest : deadEnd;
        afterGap = false;
        if (latest.isPresent() && !latest.equals(deadEnd)) {
          resume(latest.get());
        } else {
          begin();
        }
      } catch (GapException | OpsException e) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        if (e instanceof OpsException known && known.exitCode() != ExitCode.DAMAGED) {
          endUnlessPassing(known);
          listener.note(e.getMessage() + "; trying again");
        } else {
          afterGap = true;
          listener.note(
              e.getMessage() + "; restore points have a gap until a new base backup is complete");
        }
      }
      catalog.runtime().pause(options.retryPause());
    }
  }

  /** Says why something was left undone. Throws a failure that waiting does not change. */
  void passOver(String what, OpsException failure) {
    // Nodes repair their damaged files.
    if (failure.exitCode() != ExitCode.DAMAGED) {
      endUnlessPassing(failure);
    }
    listener.note(what + ": " + failure.getMessage());
  }

  private static void endUnlessPassing(OpsException failure) {
    if (failure.exitCode() != ExitCode.UNAVAILABLE) {
      throw failure;
    }
    if (failure.getCause() instanceof StatusRuntimeException call
        && Addressee.isWrongCluster(call.getTrailers())) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          failure.getMessage()
              + "; the followed cluster is gone, so start the follower again for the new one",
          failure);
    }
  }

  private Optional<PointName> latestPoint() {
    String incarnationId = cluster.incarnationId();
    return Timeline.of(catalog).latestOf(incarnationId);
  }

  private void resume(PointName name) throws InterruptedException {
    RestorePoint point = catalog.archive().read(name);
    SegmentChain chain = catalog.archive().chainBeyond(name, point);
    try (FollowedCluster.Feed watch = cluster.watch(chain.getToToken());
        FollowRun run = new FollowRun(this, watch, chain, Continuity.of(point))) {
      listener.note("going on from the restore point " + name.taken());
      run.continueFrom(name);
      run.follow();
    }
  }

  /**
   * Shards record their changes only while they are watched, so the watch opens before the base.
   */
  private void begin() throws InterruptedException {
    Continuity continuity = cluster.continuity();
    try (FollowedCluster.Feed watch = cluster.watch(null);
        FollowRun run =
            new FollowRun(this, watch, Archiver.emptyChain(watch.token()), continuity)) {
      listener.note("restore points begin once a new base is complete");
      run.follow();
    }
  }
}
