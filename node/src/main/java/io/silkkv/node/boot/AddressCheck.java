package io.silkkv.node.boot;

import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.platform.config.NodeAddress;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.platform.storage.DataDirectory;
import io.silkkv.raftsm.ratis.log.StoredAddresses;
import io.silkkv.router.AddressChanges;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Keeps a copied data directory away from its original. Raft and forwarding use stored addresses,
 * not those of the configuration, so a copy would vote in the original's elections and write to it.
 * Only {@link Readdress} tells a move from a copy. Runs before the node opens a connection.
 */
public final class AddressCheck {
  private AddressCheck() {}

  /**
   * @throws StartException when the node is not where its cluster expects it
   */
  public static void run(
      NodeConfig config, DataDirectory directory, Path logRoot, ShardMapHolder maps)
      throws IOException {
    String peerId = directory.identity().peerId();
    AddressChanges moves = directory.readMoves();
    ShardMap map = moves.shownIn(maps.map());
    Set<String> expected = StoredAddresses.of(directory.mount(), logRoot.resolve("raft"), peerId);
    AddressChanges.Move move = moves.of(peerId);
    NodeInfo known = map.findNode(config.self().id());
    if (move != null) {
      expected = Set.of(move.to().raftAddress());
    } else if (!expected.isEmpty() && maps.confirmed() && known != null) {
      // After a move, Raft's own files keep the old address.
      expected = Set.of(known.raftAddress());
    }

    for (String stored : expected) {
      if (!reaches(stored, config)) {
        throw moved(config, stored, "its Raft groups expect it there");
      }
    }
    List<NodeInfo> others = map.nodes().stream().filter(node -> !node.equals(known)).toList();
    if (others.isEmpty() || others.stream().anyMatch(other -> isConfigured(other, config))) {
      return;
    }
    if (known == null) {
      throw refusal(
          "node "
              + config.self().id()
              + " is no member of the cluster that "
              + config.get(Setting.NODE_DATA_DIR)
              + " belongs to, and cluster.nodes names no member, such as "
              + others.get(0).address()
              + "; name one, or start with an empty data directory");
    }
    if (!reaches(known.raftAddress(), config)) {
      throw moved(
          config,
          known.raftAddress(),
          "cluster.nodes names no other member of its cluster, such as " + others.get(0).address());
    }
  }

  private static boolean isConfigured(NodeInfo node, NodeConfig config) {
    List<NodeConfig.Member> members = config.get(Setting.CLUSTER_NODES);
    return members.stream().anyMatch(member -> same(node.address(), member.address()));
  }

  /** Whether a stored Raft address leads to this node, be it under another name of its host. */
  static boolean reaches(String stored, NodeConfig config) throws SocketException {
    NodeAddress listen = config.listen().raft();
    if (same(stored, config.self().raft()) || same(stored, listen)) {
      return true;
    }
    if (resolve(listen.host()).stream().anyMatch(InetAddress::isAnyLocalAddress)) {
      for (InetAddress host : hosts(stored, listen.port())) {
        if (NetworkInterface.getByInetAddress(host) != null) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean same(String stored, NodeAddress address) {
    return stored.equals(address.toString())
        || hosts(stored, address.port()).stream()
            .anyMatch(host -> resolve(address.host()).contains(host));
  }

  /** The IP addresses behind host:port; none when it has another port. */
  private static List<InetAddress> hosts(String stored, int port) {
    return stored.endsWith(":" + port) ? resolve(NodeAddress.parse(stored).host()) : List.of();
  }

  private static List<InetAddress> resolve(String host) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      return List.of();
    }
  }

  private static StartException moved(NodeConfig config, String stored, String why) {
    return refusal(
        "the raft-address of node "
            + config.self().id()
            + " is "
            + config.self().raft()
            + ", but "
            + config.get(Setting.NODE_DATA_DIR)
            + " was written at "
            + stored
            + ", and "
            + why
            + ". A copy started like this would write to the original cluster. To move this node"
            + " with its data, run 'silkkv readdress' first; without, start it with an empty data"
            + " directory and cluster.join=true. To copy a cluster, restore a backup into a new"
            + " one. Otherwise set raft-address back");
  }

  private static StartException refusal(String message) {
    return new StartException(StartException.BAD_INPUT, message);
  }
}
