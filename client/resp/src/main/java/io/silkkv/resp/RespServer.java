package io.silkkv.resp;

import io.micrometer.core.instrument.MeterRegistry;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.silkkv.client.KvClientBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A gateway that lets Redis clients use a SilkKV cluster, as one standalone server. It keeps no
 * data, so any number of them may serve one cluster. Thread-safe.
 */
public final class RespServer implements AutoCloseable {
  private static final int DRAIN_SECONDS = 5;
  private static final int BACKLOG = 1024;

  private final GatewayContext shared;
  private final Logins logins;
  private final Connections connections;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final ChannelFuture listening;

  private final EventLoopGroup sockets;
  private final AtomicLong lastId = new AtomicLong();

  private RespServer(
      InetSocketAddress address,
      @Nullable SslContext tls,
      Logins logins,
      GatewayContext shared,
      int socketThreads) {
    this.shared = shared;
    this.logins = logins;
    this.connections = new Connections(shared);
    this.sockets = SocketLoops.beside(shared, socketThreads);
    this.listening =
        new ServerBootstrap()
            .group(shared.loop(), sockets)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            // A failed reply must not discard the commands that are still unread.
            .childOption(ChannelOption.AUTO_CLOSE, false)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    serve(channel, tls);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
  }

  /**
   * Settings for a new gateway.
   *
   * @param cluster gives a new builder, with endpoints and credentials, each time it is called, on
   *     any thread
   */
  public static RespServerBuilder builder(Supplier<KvClientBuilder> cluster) {
    return new RespServerBuilder(cluster);
  }

  static RespServer start(
      InetSocketAddress address,
      @Nullable SslContext tls,
      GatewaySettings settings,
      Supplier<KvClientBuilder> cluster,
      MeterRegistry registry,
      int socketThreads)
      throws IOException {
    EventLoop loop =
        new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("silkkv-resp"), NioIoHandler.newFactory())
            .next();
    var shared = new GatewayContext(settings, loop, Clock.systemUTC(), new RespMetrics(registry));
    RespServer server;
    try {
      server = new RespServer(address, tls, new Logins(cluster, shared), shared, socketThreads);
    } catch (RuntimeException unusable) {
      stop(loop);
      throw unusable;
    }
    Throwable failure = server.listening.cause();
    if (failure != null) {
      server.close();
      throw new IOException(
          "cannot listen on "
              + address.getHostString()
              + ":"
              + address.getPort()
              + ": "
              + failure.getMessage(),
          failure);
    }
    return server;
  }

  private void serve(Channel channel, @Nullable SslContext tls) {
    channel.pipeline().addLast(Connection.stallTimer());
    if (tls != null) {
      channel.pipeline().addLast(tls.newHandler(channel.alloc()));
    }
    channel
        .pipeline()
        .addLast(
            new Connection(
                channel, new Session(lastId.incrementAndGet(), logins, shared), connections));
  }

  /** Where it listens. */
  public InetSocketAddress address() {
    return (InetSocketAddress) listening.channel().localAddress();
  }

  /** Whether the gateway is open and the cluster answers a read. Completes within about 2 s. */
  public CompletableFuture<Boolean> isReady() {
    return obstacle().thenApply(Optional::isEmpty);
  }

  /** Why the gateway is not {@linkplain #isReady ready}; empty if it is. */
  public CompletableFuture<Optional<String>> obstacle() {
    return CompletableFuture.completedFuture(logins)
        .thenComposeAsync(
            all -> closed.get() ? CompletableFuture.<Void>completedFuture(null) : all.probe(),
            shared.loop())
        .handle((answered, failure) -> obstacle(failure));
  }

  private Optional<String> obstacle(@Nullable Throwable failure) {
    if (failure != null && Refusal.isClusterGone(failure)) {
      return Optional.of(
          "another cluster answers in place of the gateway's. If that is right, restart the gateway");
    }
    return failure == null && !closed.get()
        ? Optional.empty()
        : Optional.of("the gateway cannot read from the cluster, or is stopping");
  }

  /** Answers the commands under way, for up to five seconds, and closes its clients. Idempotent. */
  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    EventLoop loop = shared.loop();
    var _ = listening.channel().close().awaitUninterruptibly();
    CompletableFuture.completedFuture(connections)
        .thenComposeAsync(Connections::drain, loop)
        .completeOnTimeout(null, DRAIN_SECONDS, TimeUnit.SECONDS)
        .thenComposeAsync(drained -> logins.close(), loop)
        .join();
    shared.scripts().close();
    shared.tiers().close();
    stop(sockets);
    stop(loop);
  }

  private static void stop(EventLoopGroup loops) {
    var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
