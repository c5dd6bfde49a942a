package io.silkkv.raftsm.transport;

import io.silkkv.router.SuppressForbidden;
import java.lang.reflect.Field;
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
    try {
      synchronized (field(proxies, "resetLock").get(proxies)) {
        Object entry = ((Map<?, ?>) field(proxies, "peers").get(proxies)).get(peer.getId());
        if (entry == null) {
          return false;
        }
        Field known = field(entry, "peer");
        if (peer.getAddress().equals(((RaftPeer) known.get(entry)).getAddress())) {
          return false;
        }
        known.set(entry, peer);
        return true;
      }
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this Ratis release keeps the addresses of peers elsewhere", e);
    }
  }

  @SuppressForbidden(reason = "Ratis offers no other way")
  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
