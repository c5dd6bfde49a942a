package io.silkkv.client;

import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node that gets a call: a replica of its shard, if one is within reach. Confined to
 * the I/O thread.
 */
final class NodeSelector {
  private final RouteCache routes;
  private final NodeStreams streams;
  private int readRotation;

  NodeSelector(RouteCache routes, NodeStreams streams) {
    this.routes = routes;
    this.streams = streams;
  }

  /** The node to send a call to. */
  NodeInfo choose(ShardMap known, Shard shard, Operation<?> operation) {
    String wanted = operation.wantedNode();
    NodeInfo node = wanted == null ? null : known.findNode(wanted);
    if (node != null
        && !operation.avoids(node.nodeId())
        && streams.isUsable(routes.address(node))) {
      return node;
    }
    NodeInfo replica =
        operation.readMode().spreads()
            ? chooseReplica(known, shard, operation)
            : chooseLeader(known, shard, operation);
    Need need = Need.of(operation, shard);
    // A client that reaches all replicas finds the leader by itself.
    boolean avoided = (streams.isConfined() || isElsewhere(replica)) && isAvoided(replica, need);
    return isUsable(replica) && !avoided
        ? replica
        : forwarder(known, operation, need).orElse(replica);
  }

  /**
   * A node at one of the application's endpoints, for a call whose replicas are out of reach or do
   * not serve it. Any node forwards. Behind a load balancer it is the only way, so it is taken even
   * after a failure.
   */
  private Optional<NodeInfo> forwarder(ShardMap known, Operation<?> operation, Need need) {
    return known.nodes().stream()
        .filter(routes::isAtEndpoint)
        .filter(node -> isUsable(node) || (isElsewhere(node) && !operation.avoids(node.nodeId())))
        .min(
            Comparator.comparing((NodeInfo node) -> !isUsable(node))
                .thenComparing(node -> isAvoided(node, need))
                .thenComparing(node -> operation.avoids(node.nodeId())));
  }

  /**
   * A replica within reach that is not behind an attempt's connection; null if there is none.
   *
   * @param turn chooses among several
   */
  @Nullable NodeInfo besides(ShardMap known, Attempt attempt, int turn) {
    List<ReplicaRef> replicas = attempt.shard().replicas();
    for (int i = 0; i < replicas.size(); i++) {
      NodeInfo node =
          known.findNode(replicas.get(Math.floorMod(turn + i, replicas.size())).nodeId());
      if (node != null
          && isUsable(node)
          && !attempt.operation().avoids(node.nodeId())
          && !routes.address(node).equals(attempt.stream().address())) {
        return node;
      }
    }
    return null;
  }

  /**
   * Another address at which a node is within reach; null if there is none.
   *
   * @param turn chooses among several
   */
  @Nullable String addressBesides(ShardMap known, String address, int turn) {
    List<String> others =
        known.nodes().stream()
            .map(routes::address)
            .filter(other -> !other.equals(address) && streams.isUsable(other))
            .toList();
    return others.isEmpty() ? null : others.get(Math.floorMod(turn, others.size()));
  }

  private boolean isUsable(NodeInfo node) {
    return streams.isUsable(routes.address(node));
  }

  private boolean isAvoided(NodeInfo node, Need need) {
    return streams.isAvoided(routes.address(node), need);
  }

  /** Whether the client reaches it at another address than the map's. */
  private boolean isElsewhere(NodeInfo node) {
    return !routes.address(node).equals(node.address());
  }

  /**
   * The node to send a call to: the believed leader, else another replica, which forwards. One that
   * the call avoids is taken only when there is no other.
   */
  private NodeInfo chooseLeader(ShardMap known, Shard shard, Operation<?> operation) {
    String leader = routes.leaderOf(shard);
    Predicate<String> allowed = nodeId -> !operation.avoids(nodeId);
    Predicate<String> usable =
        nodeId -> allowed.test(nodeId) && streams.isUsable(routes.address(known.node(nodeId)));
    if (leader != null && known.findNode(leader) != null && usable.test(leader)) {
      return known.node(leader);
    }
    // A handshake takes longer than a forwarded call. But that replica may be cut off from the
    // leader, so later attempts try them all.
    Predicate<String> open = nodeId -> streams.isEstablished(routes.address(known.node(nodeId)));
    String chosen = operation.attempts() <= 1 ? firstReplica(shard, usable.and(open)) : null;
    if (chosen == null) {
      chosen = firstReplica(shard, usable);
    }
    if (chosen == null) {
      chosen = firstReplica(shard, allowed);
    }
    return known.node(chosen == null ? shard.replicas().get(0).nodeId() : chosen);
  }

  /**
   * The node to send a read to that any replica may answer: the one with the least of this client's
   * calls in flight; between equals round-robin decides. Replicas that refused the read, or just
   * failed it, come last.
   */
  private NodeInfo chooseReplica(ShardMap known, Shard shard, Operation<?> operation) {
    List<ReplicaRef> replicas = shard.replicas();
    if (operation.staleNodes().size() >= replicas.size()) {
      operation.staleNodes().clear();
    }
    int first = readRotation++;
    Need need = Need.of(operation, shard);
    NodeInfo best = null;
    long bestCost = Long.MAX_VALUE;
    for (int i = 0; i < replicas.size(); i++) {
      NodeInfo node = known.node(replicas.get(Math.floorMod(first + i, replicas.size())).nodeId());
      long cost = cost(node, operation, need);
      if (cost < bestCost) {
        best = node;
        bestCost = cost;
      }
    }
    return best == null ? known.node(replicas.get(0).nodeId()) : best;
  }

  /** Lower is better. The weightiest penalty is in the highest bits. */
  private long cost(NodeInfo node, Operation<?> operation, Need need) {
    String address = routes.address(node);
    long failed = operation.avoids(node.nodeId()) ? 1L << 48 : 0;
    long stale = operation.staleNodes().contains(node.nodeId()) ? 1L << 46 : 0;
    long unreachable = streams.isUsable(address) ? 0 : 1L << 47;
    long avoided = streams.isAvoided(address, need) ? 1L << 45 : 0;
    return failed + stale + unreachable + avoided + streams.outstanding(address);
  }

  private @Nullable String firstReplica(Shard shard, Predicate<String> wanted) {
    List<ReplicaRef> replicas = shard.replicas();
    int first = Math.floorMod(routes.rotation(), replicas.size());
    for (int i = 0; i < replicas.size(); i++) {
      String nodeId = replicas.get((first + i) % replicas.size()).nodeId();
      if (wanted.test(nodeId)) {
        return nodeId;
      }
    }
    return null;
  }
}
