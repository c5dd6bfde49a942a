package io.silkkv.node.net.transport;

import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/**
 * Tells how long a call has waited for the rest of messages that had begun. A client cannot see how
 * far its bytes have come, and would take a slow link for a dead node. Confined to the event loop.
 */
final class ReceivingTime {
  /** The shortest time that is worth a report. */
  private static final long MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final LongSupplier nanoTime;
  private final IntConsumer millis;
  private boolean waiting;
  private long lastNanos;
  private long untoldNanos;

  ReceivingTime(LongSupplier nanoTime, IntConsumer millis) {
    this.nanoTime = nanoTime;
    this.millis = millis;
  }

  /**
   * @param unfinished whether the frame ends within a message
   */
  void frame(boolean unfinished) {
    if (!waiting && !unfinished) {
      return;
    }
    long now = nanoTime.getAsLong();
    untoldNanos += waiting ? now - lastNanos : 0;
    waiting = unfinished;
    lastNanos = now;
    if (untoldNanos >= MIN_NANOS) {
      millis.accept((int) Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(untoldNanos)));
      untoldNanos = 0;
    }
  }
}
