package io.silkkv.raftsm.ratis.previous;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.HandlerRegistry;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalIoHandler;
import io.netty.channel.local.LocalServerChannel;
import io.netty.handler.ssl.SslContext;
import io.silkkv.raftsm.ratis.net.Connection;
import io.silkkv.raftsm.ratis.net.Fallback;
import io.silkkv.raftsm.ratis.net.Identity;
import io.silkkv.raftsm.ratis.net.Session;
import io.silkkv.raftsm.ratis.net.Wire;
import io.silkkv.raftsm.runtime.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The fallback to gRPC. Its server has no port: it starts in this process when the first such peer
 * connects, and the Raft port passes the bytes on. Thread-safe.
 */
public final class GrpcPeers implements Fallback, AutoCloseable {
  private static final int WINDOW_BYTES = 4 << 20;

  private final Identity identity;
  private final Supplier<Session> sessions;
  private final int maxBodyBytes;

  @GuardedBy("this")
  private @Nullable Started started;

  private record Started(Server server, EventLoopGroup loop) {}

  /**
   * @param sessions makes one for each gRPC call
   */
  public GrpcPeers(Identity identity, Supplier<Session> sessions, int maxBodyBytes) {
    this.identity = identity;
    this.sessions = sessions;
    this.maxBodyBytes = maxBodyBytes;
  }

  @Override
  public synchronized ChannelHandler serve() throws IOException {
    if (started == null) {
      started = start();
    }
    return Bridge.to(started.server.getListenSockets().getFirst(), started.loop);
  }

  private Started start() throws IOException {
    EventLoopGroup loop =
        Threads.loops(identity.self() + "-raft-grpc", 1, LocalIoHandler.newFactory());
    Server server =
        NettyServerBuilder.forAddress(LocalAddress.ANY)
            .channelType(LocalServerChannel.class)
            .withChildOption(ChannelOption.SO_KEEPALIVE, null) // no option of a local channel
            .bossEventLoopGroup(loop)
            .workerEventLoopGroup(loop)
            .directExecutor()
            .maxInboundMessageSize(maxBodyBytes)
            .flowControlWindow(WINDOW_BYTES)
            .handshakeTimeout(10, TimeUnit.SECONDS)
            .maxConnectionIdle(1, TimeUnit.MINUTES)
            .fallbackHandlerRegistry(new Methods())
            .build();
    return new Started(server.start(), loop);
  }

  private final class Methods extends HandlerRegistry {
    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
        String name, @Nullable String authority) {
      return GrpcProtocol.METHODS.entrySet().stream()
          .filter(known -> known.getValue().getFullMethodName().equals(name))
          .findAny()
          .map(known ->
              ServerMethodDefinition.create(
                  known.getValue(),
                  (call, headers) ->
                      GrpcAnswers.start(known.getKey(), call, headers, identity, sessions.get())))
          .orElse(null);
    }
  }

  @Override
  public Wire connect(Connection connection, InetSocketAddress address, @Nullable SslContext tls) {
    return new GrpcWire(connection, address, tls, identity);
  }

  /** Call it once the Raft port has closed. */
  @Override
  public synchronized void close() {
    if (started != null) {
      started.server.shutdownNow();
      var _ = started.loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }
}
