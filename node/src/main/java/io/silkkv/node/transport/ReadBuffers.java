package io.silkkv.node.transport;

import io.grpc.netty.shaded.io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Sizes the one read that a connection gets in each turn of its event loop. With Netty's 16 reads
 * per turn, a node with a backlog would fall silent, and its clients would send that backlog again.
 *
 * <p>Each read also costs a ping, a flush and often a poll of the map. So a connection whose calls
 * are late gets a larger one, or a flooded loop would have time only for refusals. Confined to the
 * loop.
 */
final class ReadBuffers extends DefaultMaxMessagesRecvByteBufAllocator {
  /** A buffer that grew with use would take several turns for the first batch after a calm time. */
  private static final int USUAL_BYTES = 64 << 10;

  private static final int LATE_BYTES = 256 << 10;

  /**
   * Of all connections' larger buffers. It bounds what they add to a turn, which a modest client
   * waits for, and the memory that unfinished frames keep.
   */
  private static final int ALL_LATE_BYTES = 8 << 20;

  private final BooleanSupplier late;
  private final IntSupplier connections;

  /**
   * @param late whether the connection's last read had waited long in the socket
   * @param connections how many the node has open
   */
  ReadBuffers(BooleanSupplier late, IntSupplier connections) {
    super(1);
    this.late = late;
    this.connections = connections;
  }

  @Override
  public ExtendedHandle newHandle() {
    return new MaxMessageHandle() {
      @Override
      public int guess() {
        if (!late.getAsBoolean()) {
          return USUAL_BYTES;
        }
        int share = ALL_LATE_BYTES / Math.max(1, connections.getAsInt());
        return Math.max(USUAL_BYTES, Math.min(LATE_BYTES, share));
      }
    };
  }
}
