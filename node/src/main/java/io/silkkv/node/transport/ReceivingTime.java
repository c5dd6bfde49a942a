package io.silkkv.node.transport;

import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/**
 * Tells how long a call has waited for the rest of messages that had begun. A client cannot see how
 * far its bytes have come, and would take a slow link for a dead node. Confined to the event loop.
 */
final class ReceivingTime {
  private static final long LEAST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final LongSupplier nanoTime;
  private final IntConsumer millis;
  private boolean waiting;
  private long lastNanos;
  private long untoldNanos;
  private long untoldBusyNanos;
  private long lastToldNanos;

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
    if (untoldNanos >= LEAST_NANOS) {
      tell(untoldNanos);
      untoldNanos = 0;
    }
  }

  /**
   * The event loop has lagged for a further time. A report costs as much as several calls, so at a
   * fixed rate they would take all of a loop that has little CPU or many clients.
   *
   * @param pauseNanos wanted between reports. It is reached by doubling, because the client's
   *     patience follows the last report
   */
  void busy(long forNanos, long pauseNanos) {
    untoldBusyNanos += forNanos;
    if (untoldBusyNanos >= Math.min(pauseNanos, Math.min(2 * lastToldNanos, LONGEST_PAUSE_NANOS))) {
      tell(untoldBusyNanos);
      untoldBusyNanos = 0;
    }
  }

  /** The client counts no time twice, so stretches may overlap. */
  private void tell(long nanos) {
    lastToldNanos = nanos;
    millis.accept((int) Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(nanos)));
  }
}
