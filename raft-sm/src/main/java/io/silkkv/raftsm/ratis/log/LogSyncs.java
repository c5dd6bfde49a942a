package io.silkkv.raftsm.ratis.log;

import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Times the syncs of one log, and remembers when its last entries became durable.
 *
 * <p>Written by the log's thread only. The commit of an entry publishes its time.
 */
public final class LogSyncs {
  /** More than a leader has in flight. */
  private static final int REMEMBERED = 64;

  private final LongSupplier nanoTime;
  private final LongConsumer durations;
  private final long[] syncedNanos = new long[REMEMBERED];

  private long beganNanos;
  private long lastIndex = -1;

  /**
   * @param durations told the nanoseconds of each sync, on the log's thread
   */
  public LogSyncs(LongSupplier nanoTime, LongConsumer durations) {
    this.nanoTime = nanoTime;
    this.durations = durations;
  }

  /** The log is about to write and sync. */
  public void began() {
    beganNanos = nanoTime.getAsLong();
  }

  /** The log is durable up to an index, which goes back after a truncation. */
  public void ended(long index) {
    long now = nanoTime.getAsLong();
    long first = Math.max(Math.min(lastIndex + 1, index), index - REMEMBERED + 1);
    for (long each = first; each <= index; each++) {
      syncedNanos[Math.floorMod(each, REMEMBERED)] = now;
    }
    lastIndex = index;
    durations.accept(now - beganNanos);
  }

  /** When a committed entry became durable here; too late for one that is long past. */
  public long syncedNanos(long index) {
    return syncedNanos[Math.floorMod(index, REMEMBERED)];
  }
}
