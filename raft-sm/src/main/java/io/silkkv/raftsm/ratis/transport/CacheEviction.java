package io.silkkv.raftsm.ratis.transport;

import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.AwaitToRun;

/**
 * The thread that drops cached segments of a log. Ratis waits for its end while it holds the log's
 * lock, which that thread wants after every new term. So a group that closes right after an
 * election can hang for ever, unless the thread has ended before.
 */
public final class CacheEviction {
  private CacheEviction() {}

  /** For a log that is about to close. The caller must not hold its lock. */
  public static void stop(RaftLog log) {
    ((AwaitToRun) RatisMember.EVICTION_THREAD.get(log)).close();
  }
}
