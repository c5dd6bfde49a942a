package io.silkkv.raftsm.ratis.transport;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInitializer;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the connections of the Raft port, so that a client with the wrong port cannot take the
 * node's file descriptors. Connections without calls are closed, which frees places for peers
 * again.
 *
 * <p>It is a protocol negotiator because gRPC shows a socket nowhere else before the handshake,
 * unless one owns the event loops. Thread-safe.
 */
final class ConnectionLimit implements InternalProtocolNegotiator.ProtocolNegotiator {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);

  /** A peer needs two, and at most one more for each further group that it leads here. */
  private static final int MAX_CONNECTIONS = 1024;

  private final InternalProtocolNegotiator.ProtocolNegotiator next;
  private final int limit;
  private final Semaphore places;
  private final AtomicLong refused = new AtomicLong();

  ConnectionLimit(int limit, InternalProtocolNegotiator.ProtocolNegotiator next) {
    this.next = next;
    this.limit = limit;
    this.places = new Semaphore(limit);
  }

  /** A sixteenth of the files that the process may open. */
  static ConnectionLimit forThisProcess(InternalProtocolNegotiator.ProtocolNegotiator next) {
    return new ConnectionLimit(
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? (int) Math.max(32, Math.min(MAX_CONNECTIONS, unix.getMaxFileDescriptorCount() / 16))
            : MAX_CONNECTIONS,
        next);
  }

  NettyServerBuilder guard(NettyServerBuilder server) {
    return server
        .protocolNegotiator(this)
        .handshakeTimeout(10, TimeUnit.SECONDS)
        .maxConnectionIdle(1, TimeUnit.MINUTES)
        .keepAliveTime(1, TimeUnit.MINUTES);
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel channel) {
        if (places.tryAcquire()) {
          var _ = channel.closeFuture().addListener(closed -> places.release());
          channel.pipeline().addFirst(next.newHandler(grpc));
        } else {
          refuse(channel);
        }
      }
    };
  }

  private void refuse(Channel channel) {
    long count = refused.incrementAndGet();
    if (Long.bitCount(count) == 1) {
      LOG.warn(
          "The Raft port has {} connections, its limit: refused {} ({} so far). Check that no"
              + " client uses raft-address, or raise the limit of open files",
          limit,
          channel.remoteAddress(),
          count);
    }
    var _ = channel.close();
  }

  @Override
  public AsciiString scheme() {
    return next.scheme();
  }

  @Override
  public void close() {
    next.close();
  }
}
