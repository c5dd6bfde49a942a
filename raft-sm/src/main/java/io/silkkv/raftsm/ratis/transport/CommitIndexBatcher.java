package io.silkkv.raftsm.ratis.transport;

import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Batches the commit index that a leader announces to a follower. Otherwise each entry would wake
 * its applying thread for the one before; nobody waits for that, so a newer index is held back for
 * a moment. For one thread.
 */
final class CommitIndexBatcher {
  private static final long PERIOD_NANOS = 20_000_000;

  private long told = RaftLog.INVALID_LOG_INDEX;
  private long toldAt;

  /** Whether a newer index has waited since the last request, and since when. */
  private boolean waiting;

  private long waitingSince;

  /**
   * The index that a request may announce at most.
   *
   * @param known the newest that may be announced at all
   * @param awaited an index that a read at the follower waits for; the highest for a heartbeat
   */
  long limit(long known, long awaited, long now) {
    waiting = false;
    if (told == RaftLog.INVALID_LOG_INDEX || awaited > told || now - toldAt >= PERIOD_NANOS) {
      told = known;
      toldAt = now;
    }
    return told;
  }

  /** There is a newer index, and no request to bring it: how much longer it waits for one. */
  long nanosLeft(long now) {
    if (!waiting) {
      waiting = true;
      waitingSince = now;
    }
    return waitingSince + PERIOD_NANOS - now;
  }
}
