package io.silkkv.node.platform.latency;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.propose.EntryTimes;

/**
 * The stages of one call so far. Times never go back here: a retry may share a log entry that is
 * older than itself.
 *
 * <p>Thread-safe. Only a call's deadline competes for the lock, which is a leaf.
 */
@SuppressWarnings("EnumOrdinal") // an index in memory only
public final class CallTimeline {
  @GuardedBy("this")
  private final long[] nanos = new long[Stage.ALL.size()];

  @GuardedBy("this")
  private Stage stage = Stage.OTHER;

  @GuardedBy("this")
  private long sinceNanos;

  public CallTimeline(long arrivalNanos) {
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

  /** How long the call has waited for its turn so far. */
  public synchronized long queuedNanos(long nowNanos) {
    spend(stage, nowNanos);
    return nanos[Stage.QUEUE.ordinal()] + nanos[Stage.BATCH.ordinal()];
  }

  /**
   * The call is answered. It is not known when exactly the process paused, so pauses are taken out
   * of the longest stages.
   *
   * @param gcNanos the collector's pauses since the arrival
   * @param cpuNanos the waits for a CPU since then
   */
  public synchronized Breakdown end(long nowNanos, long gcNanos, long cpuNanos) {
    spend(stage, nowNanos);
    long[] parts = nanos.clone();
    long gc = takeOut(parts, gcNanos);
    long cpu = takeOut(parts, cpuNanos);
    parts[Stage.GC.ordinal()] = gc;
    parts[Stage.CPU.ordinal()] = cpu;
    return new Breakdown(parts);
  }

  /** Returns how much it has found. */
  private static long takeOut(long[] parts, long wantedNanos) {
    long left = wantedNanos;
    for (int stages = parts.length; left > 0 && stages > 0; stages--) {
      int longest = longest(parts);
      long taken = Math.min(left, parts[longest]);
      parts[longest] -= taken;
      left -= taken;
    }
    return wantedNanos - left;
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
