package io.silkkv.raftsm.ratis.transport;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.stub.AbstractStub;
import org.apache.ratis.util.PeerProxyMap;
import org.apache.ratis.util.function.CheckedFunction;

/** Ways to a peer that pass the connection of its entries, which may be stuck. Thread-safe. */
final class SideChannels {
  /** A channel with a connection of its own. Closing its owner may take seconds. */
  record Separate(Channel channel, Closeable owner) {}

  private final PeerProxyMap<?> proxies;

  SideChannels(RaftServer server) {
    this.proxies = CandidateServices.grpc(server).getProxies();
  }

  /**
   * Lets votes and the order to take over travel with the heartbeats. Ratis sends them behind the
   * entries. Call it before the server starts, and after {@link PeerConnections#install}.
   */
  void install() {
    var before = connector();
    CheckedFunction<RaftPeer, Object, IOException> connector =
        peer -> {
          Object client = before.apply(peer);
          Channel heartbeats = channel(RatisMember.HEARTBEAT_STUB, client);
          RatisMember.BLOCKING_STUB.set(
              client, RaftServerProtocolServiceGrpc.newBlockingStub(heartbeats));
          return client;
        };
    RatisMember.CONNECTOR.set(proxies, connector);
  }

  /** Adds the outermost interceptor of all calls. Call it just before {@link #install}. */
  void intercept(ClientInterceptor interceptor) {
    var before = connector();
    CheckedFunction<RaftPeer, Object, IOException> connector =
        peer -> {
          Object client = before.apply(peer);
          for (RatisMember stub : List.of(RatisMember.ASYNC_STUB, RatisMember.HEARTBEAT_STUB)) {
            stub.set(client, ((AbstractStub<?>) stub.get(client)).withInterceptors(interceptor));
          }
          return client;
        };
    RatisMember.CONNECTOR.set(proxies, connector);
  }

  /** For small messages only. */
  Channel heartbeats(RaftPeerId peer) throws IOException {
    return channel(RatisMember.HEARTBEAT_STUB, proxies.getProxy(peer));
  }

  /** To a peer that this node has called before, so that its address is known. */
  Separate open(RaftPeerId peer) throws IOException {
    Object client = connector().apply(RaftPeer.newBuilder().setId(peer).build());
    return new Separate(channel(RatisMember.ASYNC_STUB, client), (Closeable) client);
  }

  @SuppressWarnings("unchecked") // The declared type of that field.
  private CheckedFunction<RaftPeer, ?, IOException> connector() {
    return (CheckedFunction<RaftPeer, ?, IOException>) RatisMember.CONNECTOR.get(proxies);
  }

  private static Channel channel(RatisMember stub, Object client) {
    return ((AbstractStub<?>) stub.get(client)).getChannel();
  }
}
