package io.silkkv.node.platform.latency;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Averages the syncs of a node's Raft logs. Each is weighted by its duration, because a long sync
 * holds up more writes. Thread-safe; the lock is a leaf.
 */
public final class SyncTimes {
  @GuardedBy("this")
  private double nanos;

  @GuardedBy("this")
  private double squares;

  /** All syncs up to some moment: the sum of their durations, and of the squares of those. */
  public record Totals(double nanos, double squares) {
    /** NaN without a sync. */
    public double averageNanosSince(Totals before) {
      return (squares - before.squares) / (nanos - before.nanos);
    }
  }

  /** Does not allocate. */
  public synchronized void add(long syncNanos) {
    nanos += (double) syncNanos;
    squares += (double) syncNanos * syncNanos;
  }

  public synchronized Totals totals() {
    return new Totals(nanos, squares);
  }
}
