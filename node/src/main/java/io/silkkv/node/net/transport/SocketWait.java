package io.silkkv.node.net.transport;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * How long the bytes that are read from a connection may have waited in its socket. No client says
 * when it has sent a call, so this is an upper bound. The bytes came after the socket was last
 * empty. While it never is, the node sends HTTP/2 pings: what follows the answer to a ping was sent
 * after that ping.
 *
 * <p>A short read proves nothing while the loop lags: TCP's window may be smaller than a read, and
 * keep seconds of calls at the sender. Then only the answer to a ping ends a backlog, or a turn
 * that finds nothing to read.
 *
 * <p>Pure: times come with each call, in nanoseconds. Confined to the connection's event loop, but
 * for {@link #nanos}.
 */
final class SocketWait {
  /** The most pings without an answer. Beyond them, the bound only gets coarser. */
  private static final int MAX_PINGS = 256;

  /** The size from which a read may have been all that TCP's window allowed. */
  private static final int WINDOW_BYTES = 16 << 10;

  /** When the pings without an answer were sent, the oldest first. */
  private final Queue<Long> pings = new ArrayDeque<>(0);

  private boolean everRead;

  /** The size of the last read; 0 once the socket has been found empty. */
  private int readBytes;

  private boolean lagging;
  private long readNanos;
  private long sentAfterNanos;
  private long pingedNanos;

  /** Written by the loop. */
  private volatile long waitNanos;

  /**
   * Bytes have been read.
   *
   * @param lagNanos see {@link LoopLag}
   */
  void read(long now, int bytes, long lagNanos) {
    if (!mayHaveBacklog()) {
      sentAfterNanos = now - (everRead ? Math.min(lagNanos, now - readNanos) : lagNanos);
      pingedNanos = sentAfterNanos;
    }
    everRead = true;
    readBytes = bytes;
    lagging = lagNanos > LoopLag.RESOLUTION_NANOS;
    readNanos = now;
    waitNanos = now - sentAfterNanos;
  }

  /** The loop has polled the socket after the last read, and it had nothing. */
  void foundEmpty() {
    readBytes = 0;
    lagging = false;
  }

  /** Whether the socket or the sender may have had more than was read last. */
  boolean mayHaveBacklog() {
    return readBytes >= SocketReads.READ_BYTES
        || (lagging && (readBytes >= WINDOW_BYTES || awaitsEarlierPing()));
  }

  private boolean awaitsEarlierPing() {
    return !pings.isEmpty() && pings.element() - readNanos < 0;
  }

  /** Whether to send a ping now. */
  boolean pings() {
    if (!mayHaveBacklog()
        || readNanos - pingedNanos < LoopLag.RESOLUTION_NANOS
        || pings.size() == MAX_PINGS) {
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
