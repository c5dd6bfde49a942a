package io.silkkv.raftsm.ratis.net;

import com.sun.management.UnixOperatingSystemMXBean;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.silkkv.raftsm.runtime.Loops;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts the connections of peers. It limits them, so that a client with the wrong port cannot
 * take the node's file descriptors. Thread-safe.
 */
final class RaftPort extends ChannelInitializer<Channel> {
  private static final Logger LOG = LoggerFactory.getLogger(RaftPort.class);

  /** A peer needs three, and at most one more for each further group that it shares. */
  private static final int MAX_CONNECTIONS = 1024;

  private final Endpoint endpoint;
  private final Supplier<Session> sessions;
  private final int limit;
  private final Semaphore places;
  private final AtomicLong refused = new AtomicLong();

  RaftPort(Endpoint endpoint, Supplier<Session> sessions, int limit) {
    this.endpoint = endpoint;
    this.sessions = sessions;
    this.limit = limit;
    this.places = new Semaphore(limit);
  }

  /** A sixteenth of the files that the process may open. */
  static int limitOfThisProcess() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? Math.clamp(unix.getMaxFileDescriptorCount() / 16, 32, MAX_CONNECTIONS)
        : MAX_CONNECTIONS;
  }

  /** Listens until the loops end, and returns the address. */
  InetSocketAddress listen(InetSocketAddress address, EventLoopGroup loops) throws IOException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loops)
            .channel(Loops.serverChannelType())
            .childHandler(this)
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException("cannot listen on the Raft address " + address, bound.cause());
    }
    return (InetSocketAddress) bound.channel().localAddress();
  }

  @Override
  protected void initChannel(Channel channel) {
    if (!places.tryAcquire()) {
      refuse(channel);
      return;
    }
    var _ = channel.closeFuture().addListener(_ -> places.release());
    Frames.keepAlive(channel);
    endpoint.tls().accept(channel);
    channel.pipeline().addLast(new Answering(endpoint, sessions));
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
}
