package io.silkkv.node.net.transport;

import io.grpc.BindableService;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.silkkv.node.net.admission.MemoryPool;
import io.silkkv.node.platform.config.ClientLimits;
import io.silkkv.raftsm.runtime.Loops;
import io.silkkv.router.TrafficClass;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;

/**
 * The connections of the client port, and the memory that they share.
 *
 * <p>Other nodes and operators use the same port, and only a call tells who has connected. So some
 * spare connections are accepted beyond the limit. A client's {@code Kv} call on one is answered
 * OVERLOADED, and the connection is closed. A client opens its connection for {@link
 * TrafficClass#BULK} late, so half of the spare ones may stay as such. Beyond the spare ones, a
 * socket is closed at once.
 *
 * <p>Thread-safe.
 */
public final class ClientConnections {
  /** How the gRPC user agent of a node begins. */
  public static final String NODE_AGENT = "silkkv-node";

  /** The most sockets that a loop accepts in one turn, which is long in an overload. */
  private static final int ACCEPTS_PER_TURN = 256;

  private final ClientLimits limits;
  private final MemoryPool calls;
  private final MemoryPool receive;
  private final Semaphore sockets;
  private final Semaphore clients;
  private final Semaphore lateBulk;
  private final LongAdder refused = new LongAdder();
  private final LongAdder evicted = new LongAdder();

  public ClientConnections(ClientLimits limits) {
    this.limits = limits;
    this.calls = new MemoryPool("clients.call-bytes", limits.callBytes());
    this.receive = new MemoryPool("clients.receive-bytes", limits.receiveBytes());
    this.sockets = new Semaphore(limits.connections() + limits.spareConnections());
    this.lateBulk = new Semaphore(limits.spareConnections() / 2);
    this.clients = new Semaphore(limits.connections());
  }

  /** Makes a server that runs on these threads keep the limits for its services. */
  public void guard(
      NettyServerBuilder server, GrpcThreads threads, List<BindableService> services) {
    ChannelFactory<? extends ServerChannel> channels =
        new ReflectiveChannelFactory<>(Loops.serverChannelType());
    server.channelFactory(() -> {
      ServerChannel listening = channels.newChannel();
      listening.pipeline().addLast(new Acceptor(threads));
      return listening;
    });
    server.withOption(
        ChannelOption.RECVBUF_ALLOCATOR,
        new ServerChannelRecvByteBufAllocator()
            // Else epoll takes each accept for a short read, and stops after the first.
            .respectMaybeMoreData(false)
            .maxMessagesPerRead(ACCEPTS_PER_TURN));
    server.addStreamTracerFactory(InboundCall.INTO_CONTEXT);
    services.forEach(service -> server.addService(GuardedMethod.allOf(service.bindService())));
  }

  public ClientLimits limits() {
    return limits;
  }

  /** Memory of requests in flight and of replies. */
  public MemoryPool calls() {
    return calls;
  }

  /** Memory of open gRPC calls and of messages that are not decoded yet. */
  public MemoryPool receive() {
    return receive;
  }

  /** Open connections, the spare ones included. */
  public int open() {
    return limits.connections() + limits.spareConnections() - sockets.availablePermits();
  }

  /** Connections that were closed because there were too many. */
  public long refused() {
    return refused.sum();
  }

  /** Connections that were closed because they held memory that others needed. */
  public long evicted() {
    return evicted.sum();
  }

  /** Gives an open connection a client's place until it closes; false when none is free. */
  boolean admitClient(Channel channel, TrafficClass link) {
    return take(clients, channel) || (link == TrafficClass.BULK && take(lateBulk, channel));
  }

  private static boolean take(Semaphore places, Channel channel) {
    if (!places.tryAcquire()) {
      return false;
    }
    var _ = channel.closeFuture().addListener(closed -> places.release());
    return true;
  }

  void countRefused() {
    refused.increment();
  }

  void countEvicted() {
    evicted.increment();
  }

  /** Sees each accepted socket before gRPC does. */
  private final class Acceptor extends ChannelInboundHandlerAdapter {
    private final GrpcThreads threads;

    Acceptor(GrpcThreads threads) {
      this.threads = threads;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      Channel channel = (Channel) accepted;
      if (take(sockets, channel)) {
        channel
            .pipeline()
            .addLast(new ClientConnection(ClientConnections.this, channel, threads::lagOf));
        context.fireChannelRead(channel);
      } else {
        countRefused();
        // It has no event loop yet, which close() needs.
        channel.unsafe().closeForcibly();
      }
    }
  }
}
