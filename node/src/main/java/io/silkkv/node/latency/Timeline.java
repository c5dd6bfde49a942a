package io.silkkv.node.latency;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.EntryTimes;

/**
 * The stages of one call so far. Times never go back here: a retry may share a log entry that is
 * older than itself.
 *
 * <p>Thread-safe. Only a call's deadline competes for the lock, which is a leaf.
 */
@SuppressWarnings("EnumOrdinal") // an index in memory only
public final class Timeline {
  @GuardedBy("this")
  private final long[] nanos = new long[Stage.ALL.size()];

  @GuardedBy("this")
  private Stage stage = Stage.OTHER;

  @GuardedBy("this")
  private long sinceNanos;

  public Timeline(long arrivalNanos) {
    this.sinceNanos = arrivalNanos;
  }

  /** The call is in a stage from now on. */
  public synchronized void enter(Stage next, long nowNanos) {
    spend(stage, nowNanos);
    stage = next;
  }

  /** The time since the last {@link #enter} went into a log entry. */
  public synchronized void logged(EntryTimes entry) {
    spend(Stage.BATCH, entry.appendedNanos());
    spend(Stage.LOG_SYNC, entry.syncedNanos());
    spend(Stage.REPLICATION, entry.committedNanos());
    spend(Stage.APPLY, entry.appliedNanos());
  }

  @GuardedBy("this")
  private void spend(Stage in, long untilNanos) {
    if (untilNanos - sinceNanos > 0) {
      nanos[in.ordinal()] += untilNanos - sinceNanos;
      sinceNanos = untilNanos;
    }
  }

  /**
   * The call is answered.
   *
   * @param pausedNanos the collector's pauses since the arrival. The JVM does not tell in time when
   *     they were, so they are taken out of the longest stages
   */
  public synchronized Breakdown end(long nowNanos, long pausedNanos) {
    spend(stage, nowNanos);
    long[] parts = nanos.clone();
    long left = pausedNanos;
    for (int longest = longest(parts); left > 0 && parts[longest] > 0; longest = longest(parts)) {
      long taken = Math.min(left, parts[longest]);
      parts[longest] -= taken;
      left -= taken;
    }
    parts[Stage.GC.ordinal()] = pausedNanos - left;
    return new Breakdown(parts);
  }

  private static int longest(long[] parts) {
    int longest = 0;
    for (int i = 1; i < parts.length; i++) {
      if (parts[i] > parts[longest]) {
        longest = i;
      }
    }
    return longest;
  }
}
