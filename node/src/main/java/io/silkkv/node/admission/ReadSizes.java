package io.silkkv.node.admission;

import io.grpc.netty.shaded.io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import java.util.function.IntSupplier;

/**
 * Lets an event loop read a connection once per turn, and only so much. Replies are flushed and
 * connections are set up between turns. So with long turns, a node with a backlog falls silent, and
 * its clients reconnect and send that backlog again.
 */
final class ReadSizes extends DefaultMaxMessagesRecvByteBufAllocator {
  private static final int LEAST_BYTES = 2 << 10;

  private final IntSupplier mostBytes;

  /**
   * @param mostBytes asked on the loop, before each read
   */
  ReadSizes(IntSupplier mostBytes) {
    super(1);
    this.mostBytes = mostBytes;
  }

  @Override
  public ExtendedHandle newHandle() {
    return new MaxMessageHandle() {
      /** Follows the traffic, so that a quiet connection takes small buffers. */
      private int bytes = LEAST_BYTES;

      @Override
      public int guess() {
        return Math.min(bytes, mostBytes.getAsInt());
      }

      @Override
      public void lastBytesRead(int read) {
        super.lastBytesRead(read);
        if (read == attemptedBytesRead()) {
          bytes = 16 * read;
        } else if (read > 0) {
          bytes = Math.max(LEAST_BYTES, Math.max(2 * read, guess() / 2));
        }
      }
    };
  }
}
