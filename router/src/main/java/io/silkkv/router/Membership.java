package io.silkkv.router;

import io.silkkv.router.ReplicaRef.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Changes of the nodes and replicas of a cluster, as functions from a shard map to the next. The
 * map says what is wanted; the leader of a shard makes its Raft group follow, and {@link #settled}
 * takes note that it did:
 *
 * <pre>
 * add       VOTER VOTER VOTER         + LEARNER  ──Raft──> VOTER VOTER VOTER VOTER
 * remove    VOTER VOTER LEAVING                  ──Raft──> VOTER VOTER
 * replace   VOTER VOTER LEAVING       + LEARNER  ──Raft──> VOTER VOTER VOTER      (one step)
 * </pre>
 *
 * <p>One change of a shard at a time. All functions throw {@link IllegalArgumentException} with
 * what is wrong and what would be right.
 */
public final class Membership {
  private Membership() {}

  /**
   * A node has started. A new one becomes part of the cluster; one with other addresses is found
   * there from now on; one with another peer id has lost its disk, so its replicas are replaced by
   * new ones on the same node.
   *
   * @return the same map when it says all that already
   */
  public static ShardMap join(ShardMap map, NodeInfo node) {
    NodeInfo known = map.findNode(node.nodeId());
    NodeInfo joined =
        new NodeInfo(
            node.nodeId(),
            node.address(),
            node.raftAddress(),
            node.httpAddress(),
            node.peerId(),
            known != null && known.draining());
    if (joined.equals(known)) {
      return map;
    }
    if (map.hasForgotten(node.peerId())) {
      throw new IllegalArgumentException(
          "node "
              + node.nodeId()
              + " was taken out of the cluster (drain --forget); stop it, or start it with an empty"
              + " data directory and cluster.join=true");
    }
    checkAddresses(map, joined);
    List<NodeInfo> nodes = new ArrayList<>(map.nodes());
    nodes.removeIf(other -> other.nodeId().equals(node.nodeId()));
    nodes.add(joined);
    nodes.sort(Comparator.comparing(NodeInfo::nodeId));
    if (known == null || known.peerId().equals(node.peerId())) {
      return map.changed(nodes, shard -> shard);
    }
    return map.changed(nodes, shard -> reborn(shard, known, joined));
  }

  private static void checkAddresses(ShardMap map, NodeInfo joined) {
    for (NodeInfo other : map.nodes()) {
      if (!other.nodeId().equals(joined.nodeId())
          && (other.address().equals(joined.address())
              || other.raftAddress().equals(joined.raftAddress()))) {
        throw new IllegalArgumentException(
            "node "
                + joined.nodeId()
                + " would have the address of node "
                + other.nodeId()
                + " ("
                + other.address()
                + ", Raft "
                + other.raftAddress()
                + "); give it its own");
      }
    }
  }

  /** The old replica is gone with its disk: it must not even be asked. */
  private static Shard reborn(Shard shard, NodeInfo before, NodeInfo now) {
    ReplicaRef lost = shard.replicaOf(before.peerId());
    if (lost == null) {
      return shard;
    }
    List<ReplicaRef> replicas = new ArrayList<>(shard.replicas());
    replicas.remove(lost);
    if (replicas.stream().noneMatch(replica -> replica.role() == Role.VOTER)) {
      throw new IllegalArgumentException(
          "the lost disk of node "
              + now.nodeId()
              + " held the last replica of shard "
              + shard.shardId()
              + "; restore the disk");
    }
    if (lost.role() != Role.LEAVING) {
      replicas.add(new ReplicaRef(now.nodeId(), now.peerId(), Role.LEARNER));
    }
    return shard.withReplicas(replicas);
  }

  /** Adds a replica on a node that has none. */
  public static ShardMap add(ShardMap map, long shardId, String nodeId) {
    Shard shard = calm(map, shardId);
    List<ReplicaRef> replicas = new ArrayList<>(shard.replicas());
    replicas.add(learner(map, shard, nodeId));
    return map.changed(map.nodes(), only(shardId, replicas));
  }

  /** Removes the replica of a node. */
  public static ShardMap remove(ShardMap map, long shardId, String nodeId) {
    Shard shard = calm(map, shardId);
    if (shard.replicas().size() == 1) {
      throw new IllegalArgumentException(
          "node " + nodeId + " would take the only replica of shard " + shardId + " with it");
    }
    return map.changed(map.nodes(), only(shardId, leaving(shard, nodeId)));
  }

  /** Moves a replica from one node to another that has none. */
  public static ShardMap replace(ShardMap map, long shardId, String from, String to) {
    Shard shard = calm(map, shardId);
    List<ReplicaRef> replicas = leaving(shard, from);
    replicas.add(learner(map, shard, to));
    return map.changed(map.nodes(), only(shardId, replicas));
  }

  /** Marks a node to be emptied, or takes that back. */
  public static ShardMap drain(ShardMap map, String nodeId, boolean draining) {
    NodeInfo node = map.node(nodeId);
    List<NodeInfo> nodes = new ArrayList<>();
    for (NodeInfo other : map.nodes()) {
      nodes.add(
          other.equals(node)
              ? new NodeInfo(
                  nodeId,
                  node.address(),
                  node.raftAddress(),
                  node.httpAddress(),
                  node.peerId(),
                  draining)
              : other);
    }
    return node.draining() == draining ? map : map.changed(nodes, shard -> shard);
  }

  /** Takes a node without replicas out of the cluster; its data directory cannot join again. */
  public static ShardMap forget(ShardMap map, String nodeId) {
    NodeInfo node = map.node(nodeId);
    for (Shard shard : map.all()) {
      if (shard.replicaOn(nodeId) != null) {
        throw new IllegalArgumentException(
            "node "
                + nodeId
                + " still has a replica of shard "
                + shard.shardId()
                + "; drain it first (silkkv drain "
                + nodeId
                + ")");
      }
    }
    return map.without(node);
  }

  /**
   * The voters of a shard's Raft group are those that the map wants: the change is over.
   *
   * @param voters peer ids of the committed configuration
   * @return the same map when the group is not there yet, or nothing was under way
   */
  public static ShardMap settled(ShardMap map, long shardId, Set<String> voters) {
    Shard shard = map.byId(shardId);
    if (shard == null || !shard.changing() || !voters.equals(wanted(shard))) {
      return map;
    }
    List<ReplicaRef> replicas =
        shard.staying().stream().map(r -> new ReplicaRef(r.nodeId(), r.peerId())).toList();
    Shard next =
        new Shard(
            shardId,
            shard.start(),
            shard.end(),
            new ShardEpoch(shard.epoch().rangeVersion(), shard.epoch().membershipVersion() + 1),
            replicas,
            shard.groupId(),
            shard.split());
    return map.changed(map.nodes(), each -> each.shardId() == shardId ? next : each);
  }

  /** Peer ids that are to be the voters of a shard. */
  public static Set<String> wanted(Shard shard) {
    Set<String> peers = new HashSet<>();
    shard.staying().forEach(replica -> peers.add(replica.peerId()));
    return peers;
  }

  /**
   * The next step to empty the nodes that are being drained: one replica moves to the node that has
   * fewest. Nothing when no step is possible or one is under way.
   *
   * @param alive nodes that answer
   */
  public static Optional<ShardMap> nextDrainStep(ShardMap map, Set<String> alive) {
    if (map.all().stream().anyMatch(shard -> shard.changing() || shard.split() != null)) {
      return Optional.empty();
    }
    for (NodeInfo node : map.nodes()) {
      for (Shard shard : node.draining() ? map.all() : List.<Shard>of()) {
        if (shard.replicaOn(node.nodeId()) != null) {
          String target = emptiest(map, shard, alive);
          if (target != null) {
            return Optional.of(replace(map, shard.shardId(), node.nodeId(), target));
          }
        }
      }
    }
    return Optional.empty();
  }

  private static @Nullable String emptiest(ShardMap map, Shard shard, Set<String> alive) {
    String best = null;
    long fewest = Long.MAX_VALUE;
    for (NodeInfo node : map.nodes()) {
      if (node.draining()
          || !alive.contains(node.nodeId())
          || shard.replicaOn(node.nodeId()) != null) {
        continue;
      }
      long replicas =
          map.all().stream().filter(each -> each.replicaOn(node.nodeId()) != null).count();
      if (replicas < fewest) {
        best = node.nodeId();
        fewest = replicas;
      }
    }
    return best;
  }

  /**
   * A shard whose replicas and range are at rest.
   *
   * @throws IllegalArgumentException when they are not, or there is no such shard
   */
  static Shard calm(ShardMap map, long shardId) {
    Shard shard = map.byId(shardId);
    if (shard == null) {
      throw new IllegalArgumentException("there is no shard " + shardId);
    }
    if (shard.changing()) {
      throw new IllegalArgumentException(
          "the replicas of shard "
              + shardId
              + " are changing already: "
              + shard.replicas()
              + "; wait until that is done (silkkv shard list)");
    }
    if (shard.split() != null) {
      throw new IllegalArgumentException(
          "shard "
              + shardId
              + " is being split at "
              + KeyText.show(shard.split().at())
              + "; wait until that is done (silkkv shard list)");
    }
    return shard;
  }

  private static ReplicaRef learner(ShardMap map, Shard shard, String nodeId) {
    NodeInfo node = map.node(nodeId);
    if (shard.replicaOn(nodeId) != null) {
      throw new IllegalArgumentException(
          "node " + nodeId + " has a replica of shard " + shard.shardId() + " already");
    }
    if (node.draining()) {
      throw new IllegalArgumentException("node " + nodeId + " is being drained");
    }
    return new ReplicaRef(nodeId, node.peerId(), Role.LEARNER);
  }

  private static List<ReplicaRef> leaving(Shard shard, String nodeId) {
    List<ReplicaRef> replicas = new ArrayList<>();
    boolean found = false;
    for (ReplicaRef replica : shard.replicas()) {
      boolean leaves = replica.nodeId().equals(nodeId);
      found |= leaves;
      replicas.add(leaves ? new ReplicaRef(nodeId, replica.peerId(), Role.LEAVING) : replica);
    }
    if (!found) {
      throw new IllegalArgumentException(
          "shard "
              + shard.shardId()
              + " has no replica on node '"
              + nodeId
              + "'; it has on "
              + shard.replicas().stream().map(ReplicaRef::nodeId).toList());
    }
    return replicas;
  }

  private static UnaryOperator<Shard> only(long shardId, List<ReplicaRef> replicas) {
    return shard -> shard.shardId() == shardId ? shard.withReplicas(replicas) : shard;
  }
}
