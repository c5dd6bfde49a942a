package io.silkkv.ops.backup.follow;

import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.BackupWriter;
import io.silkkv.ops.backup.take.BackupRun;
import io.silkkv.ops.backup.take.ClusterClock;
import io.silkkv.ops.backup.take.PointCutter;
import io.silkkv.v1.RecordBackupRequest;
import io.silkkv.v1.WatchChange;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Follower} asks of its cluster. Calls fail with an {@link OpsException}, which has
 * {@link ExitCode#UNAVAILABLE} if a later one may succeed. Thread-safe.
 */
public interface FollowedCluster {
  /** A watch of all keys. For one thread. */
  interface Feed extends AutoCloseable {
    /**
     * The changes of the next event; none if that does not come in time.
     *
     * @throws GapException if the cluster no longer has them
     */
    List<WatchChange> poll(Duration limit) throws InterruptedException;

    /** Goes on behind the changes so far. */
    String token();

    @Override
    void close();
  }

  String incarnationId();

  Continuity continuity() throws InterruptedException;

  ClusterClock clock() throws InterruptedException;

  /**
   * @param token null for the changes from now on
   */
  Feed watch(@Nullable String token);

  /** Tries once to make the cut of a point. */
  PointCutter.Made cut(Duration longestHold, InstantSource dates) throws InterruptedException;

  /** Takes a backup, which {@code commit} makes exist. */
  BackupRun.Result backUp(BackupCatalog catalog, BiConsumer<BackupWriter, Backup> commit)
      throws InterruptedException;

  /** Tells the cluster what its alerts need. Does not fail. */
  void report(RecordBackupRequest dates);
}
