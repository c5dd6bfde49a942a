package io.silkkv.node.net.transport;

import io.netty.buffer.ByteBufHolder;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.silkkv.node.net.admission.Account;

/**
 * Charges the encoded replies of a connection until the socket has taken them. gRPC buffers them
 * without a limit while the client does not read. Confined to the channel's event loop.
 */
final class OutboundFrames extends ChannelOutboundHandlerAdapter {
  private final Account.Reservation memory;
  private int round;

  /** Unsent buffers of this round, and of earlier ones. */
  private int young;

  private int old;

  OutboundFrames(Account account) {
    this.memory = account.open();
  }

  @Override
  public void write(ChannelHandlerContext context, Object command, ChannelPromise promise) {
    if (command instanceof ByteBufHolder frame) {
      int bytes = InboundCall.FRAME_BYTES + frame.content().capacity();
      int since = round;
      young++;
      memory.add(bytes);
      var _ = context.write(command, promise.addListener(done -> gone(bytes, since)));
    } else {
      var _ = context.write(command, promise);
    }
  }

  private void gone(int bytes, int since) {
    memory.remove(bytes);
    if (since == round) {
      young--;
    } else {
      old--;
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    memory.close();
  }

  /** Whether a buffer has waited for the whole round that ends. */
  boolean endRound() {
    boolean stalled = old > 0;
    old += young;
    young = 0;
    round++;
    return stalled;
  }
}
