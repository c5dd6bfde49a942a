package io.silkkv.node.admission;

import java.util.concurrent.TimeUnit;

/**
 * How long the sockets of an event loop may have gone unread, because the loop was busy or the
 * process stood still. A timer on the loop tells by how late it is. Pure: times come with each
 * call. Confined to the loop.
 */
final class LoopLag {
  /** Of the timer. Shorter lags are not seen. */
  static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Long enough for the loop to read its sockets in between. */
  private static final long NEXT_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private static final long PUNCTUAL_NANOS = PERIOD_NANOS / 10;

  static final int MOST_READ_BYTES = 64 << 10;
  private static final int LEAST_READ_BYTES = 4 << 10;

  private int readBytes = MOST_READ_BYTES;
  private long dueNanos;

  /** When the timer was due the last time, if it was late; else when it is due next. */
  private long behindNanos;

  LoopLag(long nowNanos) {
    this.dueNanos = nowNanos;
    this.behindNanos = nowNanos;
  }

  /** The timer has fired. Returns the time until it is to fire again. */
  long fired(long nowNanos) {
    // What arrived during a long turn is read only in the next one.
    boolean late = nowNanos - dueNanos > PUNCTUAL_NANOS;
    if (nowNanos - dueNanos > PERIOD_NANOS) {
      readBytes = Math.max(LEAST_READ_BYTES, readBytes / 4);
    } else if (!late) {
      readBytes = Math.min(MOST_READ_BYTES, readBytes * 2);
    }
    long pause = late ? NEXT_TURN_NANOS : PERIOD_NANOS;
    behindNanos = late ? dueNanos : nowNanos + pause;
    dueNanos = nowNanos + pause;
    return pause;
  }

  /** The most to read of one connection, so that a turn takes about a period at worst. */
  int readBytes() {
    return readBytes;
  }

  long nanos(long nowNanos) {
    return Math.max(0, nowNanos - behindNanos);
  }
}
