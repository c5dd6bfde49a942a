package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.runtime.Threads;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Shortens what follows a sync of a group's log. On a leader, Ratis' log thread would wake the
 * thread that commits; here it tells the {@link LoopCommits}. On a follower it would wake a thread
 * of a pool to make the reply; here it makes that itself.
 */
final class LogWorkerHooks {
  private final Object worker;
  private final Runnable ratisCommits;

  /** The log's thread, from its first sync on. */
  private volatile @Nullable Thread logThread;

  LogWorkerHooks(RaftServer.Division division) {
    this.worker = RatisMember.LOG_WORKER.get(division.getRaftLog());
    this.ratisCommits = (Runnable) RatisMember.COMMIT_EVENT.get(worker);
  }

  /** What Ratis does after a sync. */
  Runnable ratisCommits() {
    return ratisCommits;
  }

  /**
   * Once for each division.
   *
   * @param synced takes the place of {@link #ratisCommits}
   * @param noAppendWaits whether no thread is appending. One may hold the log's lock while it waits
   *     for the log's queue, and a reply takes that lock
   */
  void install(RaftServer.Division division, Runnable synced, BooleanSupplier noAppendWaits) {
    Runnable afterSync =
        () -> {
          logThread = Thread.currentThread();
          synced.run();
        };
    RatisMember.COMMIT_EVENT.set(worker, afterSync);
    var pool = (ExecutorService) RatisMember.REPLY_POOL.get(division);
    RatisMember.REPLY_POOL.set(
        division,
        Threads.inPlaceIf(
            () -> Thread.currentThread().equals(logThread) && noAppendWaits.getAsBoolean(), pool));
  }
}
