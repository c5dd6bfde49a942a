package io.silkkv.raftsm.ratis.transport;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a leader may send a follower more entries. It counts what is unanswered, and holds
 * back after a setback: a request that has failed, or that the follower's log did not fit.
 *
 * <p>A setback begins a new epoch. The requests behind it are bound to fail too, so their refusals
 * say nothing new. Times are nanoseconds. Not thread-safe.
 */
final class SendWindow {
  static final int MAX_REQUESTS = 8;

  /** A follower holds no more than this of a group on its heap, and one further request. */
  static final int MAX_BYTES = 4 << 20;

  /** The pause grows by a millisecond with so many setbacks in a row. */
  private static final int SETBACKS_PER_MILLI = 4;

  private static final int MAX_PAUSE_MILLIS = 100;

  private int requests;
  private long bytes;
  private long silentSince;
  private long epoch;
  private int setbacks;
  private boolean suspended;
  private long notBefore;

  SendWindow(long now) {
    this.notBefore = now;
  }

  long epoch() {
    return epoch;
  }

  boolean isEmpty() {
    return requests == 0;
  }

  /** Whether the next request may leave, once its {@link #pauseLeft pause} is over. */
  boolean isOpen() {
    return !suspended
        && (requests == 0 || (!isProbing() && requests < MAX_REQUESTS && bytes < MAX_BYTES));
  }

  /** Whether one entry at a time is sent, because it may be refused. */
  boolean isProbing() {
    return setbacks > 0;
  }

  /** Whether nothing leaves until a heartbeat has found out what the follower has. */
  boolean isSuspended() {
    return suspended;
  }

  long pauseLeft(long now) {
    return notBefore - now;
  }

  void pause(long nanos, long now) {
    notBefore = now + nanos;
  }

  void sent(long size, long now) {
    if (requests++ == 0) {
      silentSince = now;
    }
    bytes += size;
  }

  /** A request has ended in any way. */
  void ended(long size, long now) {
    requests--;
    bytes -= size;
    silentSince = now;
  }

  /** The follower has taken a request of the present epoch. */
  void accepted() {
    setbacks = 0;
  }

  /** The next index has gone back, or forth. */
  void moved(long now) {
    epoch++;
    setbacks = Math.min(setbacks + 1, SETBACKS_PER_MILLI * MAX_PAUSE_MILLIS);
    pause(TimeUnit.MILLISECONDS.toNanos(setbacks / SETBACKS_PER_MILLI), now);
  }

  /** A request of the present epoch has failed. */
  void suspend(long now) {
    moved(now);
    suspended = true;
  }

  void resume() {
    suspended = false;
  }

  long unansweredBytes() {
    return bytes;
  }

  /** For how long a request has waited while no answer came; 0 when none waits. */
  long silentNanos(long now) {
    return requests == 0 ? 0 : now - silentSince;
  }
}
