package io.silkkv.resp;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;

/**
 * Threads that take system calls and TLS off the gateway's event loop. Commands still run on that
 * loop, because job batches, watches and cursors are shared between connections. Thread-safe.
 */
final class SocketLoops extends MultiThreadIoEventLoopGroup {
  /** A few connections stay on the event loop: two hand-offs would only add to their latency. */
  static final int DIRECT_CONNECTIONS = 8;

  private final GatewayContext shared;

  private SocketLoops(GatewayContext shared, int threads) {
    super(threads, new DefaultThreadFactory("silkkv-resp-socket"), NioIoHandler.newFactory());
    this.shared = shared;
  }

  /** Where accepted sockets go. Without threads, that is the event loop itself. */
  static EventLoopGroup beside(GatewayContext shared, int threads) {
    return threads == 0 ? shared.loop() : new SocketLoops(shared, threads);
  }

  /** Called on the event loop, which accepts the connections. */
  @Override
  public ChannelFuture register(Channel channel) {
    return shared.metrics().connections() < DIRECT_CONNECTIONS
        ? shared.loop().register(channel)
        : super.register(channel);
  }
}
