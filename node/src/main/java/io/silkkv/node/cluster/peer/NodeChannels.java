package io.silkkv.node.cluster.peer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.net.transport.Dialer;
import io.silkkv.node.net.transport.GrpcThreads;
import io.silkkv.node.platform.EventLoops;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.TrafficClass;
import io.silkkv.router.names.Addressee;
import io.silkkv.router.tls.NodeTls;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's gRPC connections to the other nodes of the shard map, one channel each for every
 * link, opened when first used and opened anew when a node's address changes. A channel on which
 * another node answers connects again. Used for forwarding and for fetching checkpoints.
 * Thread-safe.
 */
public final class NodeChannels implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeChannels.class);

  private static final long RECONNECT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final ShardMapHolder maps;
  private final EventLoops threads;
  private final Connector connector;
  private final LongSupplier nanoTime;

  /** Closed in the order of their opening, which a simulation can repeat. */
  @GuardedBy("channels")
  private final Map<Use, Addressed> channels = new LinkedHashMap<>();

  @GuardedBy("channels")
  private boolean closed;

  @GuardedBy("channels")
  private long nextWarningAt;

  /** Makes channels. */
  @FunctionalInterface
  public interface Connector {
    /**
     * @param calls must see all calls of the channel
     */
    ManagedChannel connect(String address, ClientInterceptor calls);
  }

  private record Use(String nodeId, TrafficClass link) {}

  private record Addressed(String address, ManagedChannel channel, AtomicLong lastAttempt) {}

  public NodeChannels(
      ShardMapHolder maps, GrpcThreads threads, NodeTls tls, LongSupplier nanoTime) {
    this(maps, threads, over(threads, tls.credentials()), nanoTime);
  }

  public NodeChannels(
      ShardMapHolder maps, EventLoops threads, Connector connector, LongSupplier nanoTime) {
    this.maps = maps;
    this.threads = threads;
    this.connector = connector;
    this.nanoTime = nanoTime;
    this.nextWarningAt = nanoTime.getAsLong();
  }

  /**
   * The channel to a node.
   *
   * @throws IllegalArgumentException when the shard map does not have the node
   * @throws IllegalStateException after {@link #close}
   */
  public ManagedChannel channel(String nodeId, TrafficClass link) {
    NodeInfo node = maps.map().node(nodeId);
    Use use = new Use(nodeId, link);
    synchronized (channels) {
      if (closed) {
        throw new IllegalStateException("this node's channels are closed");
      }
      @Nullable Addressed known = channels.get(use);
      if (known != null && known.address().equals(node.address())) {
        retrySoon(known);
        return known.channel();
      }
      if (known != null) {
        known.channel().shutdown();
      }
      Addressee addressee = new Addressee(clusterId(), nodeId);
      ManagedChannel opened =
          connector.connect(
              node.address(), addressee.calls(maps::incarnationId, why -> reconnect(nodeId, why)));
      channels.put(
          use, new Addressed(node.address(), opened, new AtomicLong(nanoTime.getAsLong())));
      return opened;
    }
  }

  /**
   * A channel that failed waits longer and longer, up to minutes, before it connects again. Here a
   * call is waiting and the peer may just have been restarted, so it connects now, though not more
   * often than every {@link #RECONNECT_NANOS}.
   */
  private void retrySoon(Addressed known) {
    if (known.channel().getState(false) == ConnectivityState.TRANSIENT_FAILURE
        && mayConnect(known)) {
      known.channel().resetConnectBackoff();
    }
  }

  private boolean mayConnect(Addressed known) {
    long now = nanoTime.getAsLong();
    long last = known.lastAttempt().get();
    return now - last >= RECONNECT_NANOS && known.lastAttempt().compareAndSet(last, now);
  }

  /**
   * Another node has answered at a node's address. Its connections close as soon as their calls
   * have ended, and the next call resolves the name again.
   */
  void reconnect(String nodeId, String why) {
    List<Addressed> wrong = new ArrayList<>();
    synchronized (channels) {
      for (TrafficClass link : TrafficClass.values()) {
        Addressed known = channels.get(new Use(nodeId, link));
        if (known != null && mayConnect(known)) {
          wrong.add(known);
        }
      }
      long now = nanoTime.getAsLong();
      if (!wrong.isEmpty() && now - nextWarningAt >= 0) {
        nextWarningAt = now + WARNING_NANOS;
        LOG.warn("reconnecting to node {} at {}: {}", nodeId, wrong.get(0).address(), why);
      }
    }
    // Outside the lock: gRPC may run the callbacks of calls in it.
    wrong.forEach(each -> each.channel().enterIdle());
  }

  /**
   * The channel to the node that holds a Raft peer.
   *
   * @throws IllegalArgumentException when the shard map has no such peer
   */
  public ManagedChannel channelOfPeer(String peerId, TrafficClass link) {
    for (NodeInfo node : maps.map().nodes()) {
      if (node.peerId().equals(peerId)) {
        return channel(node.nodeId(), link);
      }
    }
    throw new IllegalArgumentException("no node of the shard map has Raft peer id " + peerId);
  }

  UUID clusterId() {
    return maps.map().clusterId();
  }

  public EventLoops threads() {
    return threads;
  }

  /** Opens real channels, by address. */
  public static Connector over(GrpcThreads threads, ChannelCredentials credentials) {
    return (address, calls) ->
        Dialer.toPeer(address, credentials, threads).intercept(calls).build();
  }

  /** Ends all connections at once. */
  @Override
  public void close() {
    synchronized (channels) {
      closed = true;
      for (Addressed addressed : channels.values()) {
        addressed.channel().shutdownNow();
      }
      channels.clear();
    }
  }
}
