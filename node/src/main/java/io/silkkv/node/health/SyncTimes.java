package io.silkkv.node.health;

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

  /** Does not allocate. */
  public synchronized void add(long syncNanos) {
    nanos += (double) syncNanos;
    squares += (double) syncNanos * syncNanos;
  }

  /** The average since the last call; {@link Sample#NONE} without a sync. */
  synchronized int takeMillis() {
    int millis = nanos == 0 ? Sample.NONE : Sensors.millis((long) (squares / nanos));
    nanos = 0;
    squares = 0;
    return millis;
  }
}
