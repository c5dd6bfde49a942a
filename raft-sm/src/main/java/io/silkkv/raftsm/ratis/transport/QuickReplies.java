package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.runtime.Threads;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Lets a follower make its reply on the thread that has synced its log. Ratis would wake a thread
 * of a pool for that.
 */
final class QuickReplies {
  private QuickReplies() {}

  /**
   * Once for each division.
   *
   * @param noAppendWaits whether no thread is appending. One may hold the log's lock while it waits
   *     for the log's queue, and a reply takes that lock
   */
  static void install(RaftServer.Division division, BooleanSupplier noAppendWaits) {
    // The log's thread makes itself known at each sync.
    var logThread = new AtomicReference<@Nullable Thread>();
    Object worker = RatisMember.LOG_WORKER.get(division.getRaftLog());
    var commit = (Runnable) RatisMember.COMMIT_EVENT.get(worker);
    Runnable afterSync =
        () -> {
          logThread.set(Thread.currentThread());
          commit.run();
        };
    RatisMember.COMMIT_EVENT.set(worker, afterSync);

    BooleanSupplier inPlace =
        () -> Thread.currentThread().equals(logThread.get()) && noAppendWaits.getAsBoolean();
    var pool = (ExecutorService) RatisMember.REPLY_POOL.get(division);
    RatisMember.REPLY_POOL.set(division, Threads.inPlaceIf(inPlace, pool));
  }
}
