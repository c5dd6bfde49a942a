package io.silkkv.raftsm.consensus;

import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Notices that the machine was suspended: the nano clock stands still then, and the wall clock does
 * not. A wall clock that is set looks the same, and costs one heartbeat round. Thread-safe, without
 * locks.
 */
final class SuspendDetector {
  /** Less than half of the smallest margin between a lease and an election timeout. */
  private static final long TOLERANCE_NANOS = 20_000_000;

  /**
   * @param offset wall clock minus nano clock
   * @param awakeSince by the nano clock
   */
  private record Seen(long offset, long awakeSince) {}

  private final InstantSource wall;
  private final LongSupplier nanoTime;

  /** A late write of an old offset only makes the next call notice the suspend again. */
  private volatile Seen seen;

  SuspendDetector(InstantSource wall, LongSupplier nanoTime) {
    this.wall = wall;
    this.nanoTime = nanoTime;
    long now = nanoTime.getAsLong();
    this.seen = new Seen(offset(now), now);
  }

  /** Whether the nano clock has run without a stop between two of its readings. */
  boolean noneBetween(long then, long now) {
    Seen last = seen;
    long offset = offset(now);
    if (Math.abs(offset - last.offset) > TOLERANCE_NANOS) {
      last = new Seen(offset, nanoTime.getAsLong());
      seen = last;
    }
    return then - last.awakeSince >= 0;
  }

  private long offset(long now) {
    return TimeUnit.MILLISECONDS.toNanos(wall.millis()) - now;
  }
}
