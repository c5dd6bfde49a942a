package io.silkkv.raftsm.ratis.net;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.NettyRuntime;
import io.silkkv.raftsm.runtime.Loops;
import io.silkkv.raftsm.runtime.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A node's Raft port and its peers. A leader sends entries and leader checks on the loops that
 * serve its clients, so that a call changes no thread for them. All else runs on loops of its own,
 * where no client's load can make a node look dead. Thread-safe.
 */
public final class Network implements AutoCloseable {
  /** Each takes a connection to each peer. */
  private static final int MAX_SENDING_LOOPS = 16;

  private final Endpoint endpoint;
  private final LongSupplier nanoTime;
  private final EventLoopGroup own;
  private final List<EventLoop> sending;
  private final Map<String, Peer> peers = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /**
   * @param serving the loops that serve clients; they must outlive this
   */
  public Network(Endpoint endpoint, Loops serving, LongSupplier nanoTime) {
    this.endpoint = endpoint;
    this.nanoTime = nanoTime;
    // Threads start with their first connection.
    int threads = Math.clamp(NettyRuntime.availableProcessors(), 2, MAX_SENDING_LOOPS);
    this.own = Threads.loops(endpoint.identity().self() + "-raft-net", threads, Loops.polling());
    this.sending =
        (serving.members().isEmpty() ? Loops.of(own) : serving)
            .members().stream().limit(MAX_SENDING_LOOPS).toList();
  }

  /**
   * Opens the Raft port, and returns its address.
   *
   * @param sessions makes one for each connection
   */
  public InetSocketAddress listen(InetSocketAddress address, Supplier<Session> sessions)
      throws IOException {
    return new RaftPort(endpoint, sessions, RaftPort.limitOfThisProcess()).listen(address, own);
  }

  public Peer peer(String peerId) {
    Peer peer = peers.computeIfAbsent(peerId, id -> new Peer(id, own.next(), endpoint, nanoTime));
    if (closed) {
      peer.close();
    }
    return peer;
  }

  /** The loop on which a group sends its entries. */
  public EventLoop loopOf(long group) {
    return sending.get(Math.floorMod(group, sending.size()));
  }

  public EventLoop loopOfLeaderChecks() {
    return sending.getFirst();
  }

  /** Ends all connections, and waits until the port is free. */
  @Override
  public void close() {
    closed = true;
    peers.values().forEach(Peer::close);
    own.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
  }
}
