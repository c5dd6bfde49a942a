package io.silkkv.raftsm.ratis.previous;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.local.LocalChannel;
import java.net.SocketAddress;
import java.util.concurrent.CompletableFuture;

/**
 * Passes the bytes of a channel to another, and ends that with it. HTTP/2's flow control bounds
 * what waits in between.
 */
final class Bridge extends ChannelInboundHandlerAdapter {
  private final Channel other;

  private Bridge(Channel other) {
    this.other = other;
  }

  /** A handler that joins its channel to a server in this process. Blocks for a moment. */
  static ChannelHandler to(SocketAddress server, EventLoopGroup loop) {
    return new ChannelInitializer<Channel>() {
      @Override
      protected void initChannel(Channel socket) {
        ChannelFuture inner =
            new Bootstrap()
                .group(loop)
                .channel(LocalChannel.class)
                .handler(new Bridge(socket))
                .connect(server);
        // Not Netty's await, which refuses any event loop. The other loop waits for nothing.
        CompletableFuture<Channel> connected = new CompletableFuture<>();
        var _ = inner.addListener(_ -> connected.complete(inner.channel()));
        socket.pipeline().addLast(new Bridge(connected.join()));
      }
    };
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    var _ = other.writeAndFlush(bytes, other.voidPromise());
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    var _ = other.close();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    var _ = context.close();
  }
}
