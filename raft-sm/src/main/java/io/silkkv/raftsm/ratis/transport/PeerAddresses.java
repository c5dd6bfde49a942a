package io.silkkv.raftsm.ratis.transport;

import java.util.List;
import java.util.Map;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.PeerProxyMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Points a running server at a peer's new address. Ratis keeps the first address that it sees of a
 * peer, even through a change of members, and has no call that replaces it. Thread-safe.
 */
public final class PeerAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(PeerAddresses.class);

  private PeerAddresses() {}

  /** Closes the connections to old addresses, which may take seconds. */
  public static void set(RaftServer server, List<RaftPeer> peers) {
    server.getServerRpc().addRaftPeers(peers);
    PeerProxyMap<?> proxies = CandidateServices.grpc(server).getProxies();
    for (RaftPeer peer : peers) {
      if (replace(proxies, peer)) {
        LOG.info("peer {} is at {} now", peer.getId(), peer.getAddress());
        proxies.resetProxy(peer.getId());
      }
    }
  }

  private static boolean replace(PeerProxyMap<?> proxies, RaftPeer peer) {
    synchronized (PrivateField.of(proxies, "resetLock").get()) {
      Object entry = ((Map<?, ?>) PrivateField.of(proxies, "peers").get()).get(peer.getId());
      if (entry == null) {
        return false;
      }
      PrivateField known = PrivateField.of(entry, "peer");
      if (peer.getAddress().equals(((RaftPeer) known.get()).getAddress())) {
        return false;
      }
      known.set(peer);
      return true;
    }
  }
}
