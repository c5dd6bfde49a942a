package io.silkkv.node.transport;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * How long the bytes that are read from a connection may have waited in its socket. No client says
 * when it has sent a call, so this is an upper bound. The bytes came after the socket was last
 * empty. While it never is, the node sends HTTP/2 pings: what follows the answer to a ping was sent
 * after that ping.
 *
 * <p>An empty socket proves nothing while the loop lags: TCP's window may be smaller than a read,
 * and keep seconds of calls at the sender. Then only the answer to a ping ends a backlog.
 *
 * <p>Pure: times come with each call, in nanoseconds. Confined to the connection's event loop, but
 * for {@link #nanos}.
 */
final class SocketWait {
  /** With one per period, the bound is close for waits of up to 6 s. */
  private static final int MOST_PINGS = 64;

  /** A read of this size may have been all that TCP's window allowed. */
  private static final int WINDOW_BYTES = 16 << 10;

  /** When the pings without an answer were sent, the oldest first. */
  private final Queue<Long> pings = new ArrayDeque<>(0);

  private boolean everRead;
  private boolean full;
  private boolean large;
  private boolean lagging;
  private long readNanos;
  private long sentAfterNanos;
  private long pingedNanos;

  /** Written by the loop. */
  private volatile long waitNanos;

  /**
   * Bytes have been read.
   *
   * @param filled whether they filled the buffer, so that the socket may have more
   * @param lagNanos see {@link LoopLag}
   */
  void read(long now, int bytes, boolean filled, long lagNanos) {
    lagging = lagNanos > LoopLag.PUNCTUAL_NANOS;
    boolean backlog = mayHaveBacklog();
    // If there had been more, the loop would have read it in its next turn.
    if (!backlog || now - readNanos > lagNanos + 2 * LoopLag.PERIOD_NANOS) {
      sentAfterNanos =
          now - (everRead && !backlog ? Math.min(lagNanos, now - readNanos) : lagNanos);
      pingedNanos = sentAfterNanos;
    }
    everRead = true;
    full = filled;
    large = lagging && bytes >= WINDOW_BYTES;
    readNanos = now;
    waitNanos = now - sentAfterNanos;
  }

  boolean wasReadSince(long nanos) {
    return everRead && readNanos - nanos > 0;
  }

  /** Whether the socket or the sender had more than was read last. */
  boolean hasBacklog() {
    return full || (lagging && !pings.isEmpty() && pings.element() - readNanos < 0);
  }

  private boolean mayHaveBacklog() {
    return hasBacklog() || (lagging && large);
  }

  /** Whether to send a ping now. */
  boolean pings() {
    if (!mayHaveBacklog()
        || readNanos - pingedNanos < LoopLag.PERIOD_NANOS
        || pings.size() == MOST_PINGS) {
      return false;
    }
    pingedNanos = readNanos;
    pings.add(readNanos);
    return true;
  }

  void pingAnswered() {
    Long sent = pings.poll();
    if (sent != null && sent - sentAfterNanos > 0) {
      sentAfterNanos = sent;
      waitNanos = readNanos - sent;
    }
  }

  /** Of the bytes that were read last, until they were. For any thread. */
  long nanos() {
    return waitNanos;
  }
}
