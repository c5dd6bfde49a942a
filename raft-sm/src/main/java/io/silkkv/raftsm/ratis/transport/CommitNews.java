package io.silkkv.raftsm.ratis.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * What a leader tells one follower of its commit index, and when. If each entry announced the one
 * before, it would wake the follower's applying thread. Nobody waits for that, so a newer index is
 * held back for a moment, unless a read or a watcher at the follower does wait.
 *
 * <p>Thread-safe; the monitor is a leaf.
 */
final class CommitNews {
  static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** Nothing signals that an entry is applied. */
  static final long APPLY_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final LongSupplier applied;
  private final LongSupplier committed;

  /** The index that a read at the follower may wait for. */
  private final AtomicLong owed = new AtomicLong(RaftLog.INVALID_LOG_INDEX);

  /** The index of the last request. Written under the monitor. */
  private volatile long told = RaftLog.INVALID_LOG_INDEX;

  /** The highest index that a request may announce, and since when. */
  @GuardedBy("this")
  private long released = RaftLog.INVALID_LOG_INDEX;

  @GuardedBy("this")
  private long releasedAt;

  /** Whether a newer index has waited since the last request, and since when. */
  @GuardedBy("this")
  private boolean waiting;

  @GuardedBy("this")
  private long waitingSince;

  /** Both indexes are the leader's. */
  CommitNews(LongSupplier applied, LongSupplier committed) {
    this.applied = applied;
    this.committed = committed;
  }

  /**
   * The commit index for a request.
   *
   * @param proven the last entry that the request shows to be the leader's; -1 if none
   */
  synchronized long announce(long proven, boolean heartbeat, long now) {
    waiting = false;
    if (heartbeat || released < 0 || owed.get() > released || now - releasedAt >= PERIOD_NANOS) {
      released = applied.getAsLong();
      releasedAt = now;
    }
    long announced = Math.min(released, proven);
    if (proven >= 0) {
      told = announced;
    }
    return announced;
  }

  /** The follower is outside of the leader's log, so repeating the index would not help. */
  synchronized void giveUp() {
    told = applied.getAsLong();
  }

  long told() {
    return told;
  }

  /** A read at the follower may wait for this index. */
  void owe(long index) {
    owed.accumulateAndGet(index, Math::max);
  }

  /** Whether somebody at the follower may wait for an index that no request has brought. */
  boolean isOwed(BooleanSupplier watched) {
    return told < owed.get() || (told < committed.getAsLong() && watched.getAsBoolean());
  }

  /**
   * When a heartbeat must bring the index, if no entry is about to; {@link Long#MAX_VALUE} for
   * never.
   */
  long nanosUntilDue(BooleanSupplier watched, long now) {
    if (!isOwed(watched)) {
      return Long.MAX_VALUE;
    }
    if (told >= owed.get()) {
      long left = nanosLeftForEntries(now);
      if (left > 0) {
        return left;
      }
      owe(committed.getAsLong());
    }
    return applied.getAsLong() > told ? 0 : APPLY_POLL_NANOS;
  }

  private synchronized long nanosLeftForEntries(long now) {
    if (!waiting) {
      waiting = true;
      waitingSince = now;
    }
    return waitingSince + PERIOD_NANOS - now;
  }
}
