package io.silkkv.raftsm.ratis.transport;

import java.io.Closeable;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.stub.AbstractStub;
import org.apache.ratis.util.PeerProxyMap;
import org.apache.ratis.util.function.CheckedFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides where a server connects to, and intercepts its calls. Ratis keeps the first address that
 * it sees of a peer, even through a change of members, and has no call that replaces it.
 * Thread-safe.
 */
public final class PeerConnections {
  private static final Logger LOG = LoggerFactory.getLogger(PeerConnections.class);

  private final GrpcServicesImpl grpc;
  private final Executor blocking;
  private final LongSupplier nanoTime;

  /** Each peer that Ratis knows, with the address of its next connection. */
  private final Map<RaftPeerId, RaftPeer> current = new ConcurrentHashMap<>();

  /** The channels of each of Ratis' clients, which interceptors hide. */
  private final Map<Object, List<ManagedChannel>> channels =
      Collections.synchronizedMap(new WeakHashMap<>());

  PeerConnections(GrpcServicesImpl grpc, Executor blocking, LongSupplier nanoTime) {
    this.grpc = grpc;
    this.blocking = blocking;
    this.nanoTime = nanoTime;
  }

  /** Those of a server that was built with {@link SilkGrpcFactory}. */
  public static PeerConnections of(RaftServer server) {
    return ((CandidateServices) server.getServerRpc()).connections();
  }

  /** Takes over all connections that Ratis makes from now on. Call it before the server starts. */
  void install(ClientInterceptor interceptor, IncarnationGuard incarnation) {
    PeerProxyMap<?> proxies = grpc.getProxies();
    @SuppressWarnings("unchecked") // The declared type of that field.
    var plain = (CheckedFunction<RaftPeer, ?, IOException>) RatisMember.CONNECTOR.get(proxies);
    CheckedFunction<RaftPeer, Object, IOException> connector =
        firstSeen -> {
          RaftPeer peer =
              PeerResolver.resolvedHere(
                  current.computeIfAbsent(firstSeen.getId(), id -> firstSeen));
          Object client = plain.apply(peer);
          channels.put(client, List.of(channelOf(client).channel(), heartbeatsOf(client)));
          StandbyConnection.keep(channelOf(client).channel(), heartbeatsOf(client));
          var spread =
              new AppendChannels(
                  channelOf(client).channel(),
                  () -> channelOf(plain.apply(peer)),
                  Runtime.getRuntime().availableProcessors());
          var wrongPeer =
              new WrongPeer(() -> blocking.execute(() -> reconnect(peer.getId())), nanoTime);
          ClientInterceptor named = incarnation.callsTo(peer.getId().toString());
          var errors = new PeerErrors();
          intercept(client, RatisMember.ASYNC_STUB, spread, errors, named, wrongPeer, interceptor);
          intercept(client, RatisMember.HEARTBEAT_STUB, errors, named, wrongPeer);
          intercept(client, RatisMember.BLOCKING_STUB, errors, named, wrongPeer);
          return client;
        };
    RatisMember.CONNECTOR.set(proxies, connector);
  }

  /** The last interceptor is the outermost. */
  private static void intercept(
      Object client, RatisMember stub, ClientInterceptor... interceptors) {
    if (stub.get(client) instanceof AbstractStub<?> plain) {
      stub.set(client, plain.withInterceptors(interceptors));
    }
  }

  /**
   * Ends all calls to a peer now; the next ones resolve its name again. Ratis alone would let the
   * streams of each channel go on for three seconds, and then break them twice, though the peer may
   * be back by then.
   */
  void reconnect(RaftPeerId peer) {
    try {
      Object client = grpc.getProxies().getProxy(peer);
      channels.getOrDefault(client, List.of()).forEach(ManagedChannel::shutdownNow);
    } catch (IOException closed) {
      LOG.debug("there is no connection to {}", peer, closed);
    }
    grpc.getProxies().resetProxy(peer);
  }

  /**
   * The channel of heartbeats, without gRPC's backoff: after a long outage that would delay the
   * next connection by up to two minutes. May block.
   */
  Channel redial(RaftPeerId peer) throws IOException {
    Object client = grpc.getProxies().getProxy(peer);
    channels.getOrDefault(client, List.of()).forEach(ManagedChannel::resetConnectBackoff);
    return ((AbstractStub<?>) RatisMember.HEARTBEAT_STUB.get(client)).getChannel();
  }

  private static ManagedChannel heartbeatsOf(Object client) {
    return (ManagedChannel) ((AbstractStub<?>) RatisMember.HEARTBEAT_STUB.get(client)).getChannel();
  }

  /** The channel for log entries in one of Ratis' clients, before it is intercepted. */
  private static AppendChannels.Owned channelOf(Object client) {
    var stub = (AbstractStub<?>) RatisMember.ASYNC_STUB.get(client);
    return new AppendChannels.Owned((ManagedChannel) stub.getChannel(), (Closeable) client);
  }

  /** Closes the connections to old addresses, and waits for their end. */
  public void setAddresses(List<RaftPeer> peers) {
    PeerProxyMap<?> proxies = grpc.getProxies();
    proxies.addRaftPeers(peers);
    for (RaftPeer peer : peers) {
      RaftPeer before = current.put(peer.getId(), peer);
      if (before != null && !peer.getAddress().equals(before.getAddress())) {
        LOG.info("peer {} is at {} now", peer.getId(), peer.getAddress());
        reconnect(peer.getId());
      }
    }
  }
}
