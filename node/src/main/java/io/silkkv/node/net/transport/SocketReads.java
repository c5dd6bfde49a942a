package io.silkkv.node.net.transport;

import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;

/**
 * Gives a connection one read in each turn of its event loop, and reports it to the {@link
 * SocketWait}. With Netty's 16 reads per turn, a flood would hold up all replies and all other
 * connections. As the allocator of read buffers, it sees the socket's own bytes, ahead of TLS.
 * Confined to the loop.
 */
final class SocketReads extends DefaultMaxMessagesRecvByteBufAllocator {
  /** The size of a read. A buffer that grew with use would take several turns for a first batch. */
  static final int READ_BYTES = 64 << 10;

  private final EventLoop loop;
  private final LoopLag lag;
  private final SocketWait wait;
  private long reads;

  SocketReads(EventLoop loop, LoopLag lag, SocketWait wait) {
    super(1);
    this.loop = loop;
    this.lag = lag;
    this.wait = wait;
  }

  @Override
  public ExtendedHandle newHandle() {
    return new MaxMessageHandle() {
      @Override
      public int guess() {
        return READ_BYTES;
      }

      @Override
      public void lastBytesRead(int bytes) {
        super.lastBytesRead(bytes);
        if (bytes > 0) {
          report(bytes);
        }
      }
    };
  }

  private void report(int bytes) {
    long now = loop.ticker().nanoTime();
    long read = ++reads;
    wait.read(now, bytes, lag.nanos(now));
    if (wait.mayHaveBacklog()) {
      // A timer that a timer sets fires only after the loop has polled its sockets again.
      asTimer(() -> asTimer(() -> checkEmpty(read)));
    }
  }

  private void asTimer(Runnable task) {
    if (!loop.isShuttingDown()) {
      var _ = loop.schedule(task, 0, TimeUnit.NANOSECONDS);
    }
  }

  private void checkEmpty(long lastRead) {
    if (reads == lastRead) {
      wait.foundEmpty();
    }
  }
}
