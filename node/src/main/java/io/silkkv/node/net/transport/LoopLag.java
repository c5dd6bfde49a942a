package io.silkkv.node.net.transport;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;

/**
 * How long the sockets of an event loop may have gone unread, because the loop was busy or the
 * process stood still. A timer on the loop tells by how late it is. Pure: times come with each
 * call. Confined to the loop, but for {@link #takeLongestNanos}.
 */
final class LoopLag {
  /** The period of the timer while it is punctual. A shorter lag may fall between two firings. */
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The shortest delay that counts as a lag. Timers are this late on a healthy machine too. */
  static final long RESOLUTION_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** The timer's longest delay since {@link #takeLongestNanos}. */
  private final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);

  /** Written by the loop. */
  private volatile long dueNanos;

  /** When the timer was due the last time, if it was late; else when it is due next. */
  private long behindNanos;

  LoopLag(long nowNanos) {
    this.dueNanos = nowNanos;
    this.behindNanos = nowNanos;
  }

  /** The timer has fired. Returns the time until it is to fire again; 0 for the next turn. */
  long fired(long nowNanos) {
    longestNanos.accumulate(nowNanos - dueNanos);
    // What arrived during a long turn is read only in the next one.
    boolean late = nowNanos - dueNanos > RESOLUTION_NANOS;
    long pause = late ? 0 : PERIOD_NANOS;
    behindNanos = late ? dueNanos : nowNanos + pause;
    dueNanos = nowNanos + pause;
    return pause;
  }

  long nanos(long nowNanos) {
    return Math.max(0, nowNanos - behindNanos);
  }

  /**
   * The timer's longest delay since the last call, also one that still lasts. For any one thread.
   */
  long takeLongestNanos(long nowNanos) {
    return Math.max(longestNanos.getThenReset(), nowNanos - dueNanos);
  }
}
