package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.ratis.log.LogSyncHook;
import io.silkkv.raftsm.runtime.Threads;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer;

/**
 * Lets a follower make its reply on the thread that has synced its log. Ratis would wake a thread
 * of a pool for that, which costs a tenth of the lone puts.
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
    if (division.getStateMachine().data() instanceof LogSyncHook log) {
      BooleanSupplier inPlace = () -> log.isOnLogThread() && noAppendWaits.getAsBoolean();
      var pool = (ExecutorService) RatisMember.REPLY_POOL.get(division);
      RatisMember.REPLY_POOL.set(division, Threads.inPlaceIf(inPlace, pool));
    }
  }
}
