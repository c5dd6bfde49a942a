package io.silkkv.router;

import io.silkkv.router.ReplicaRef.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Changes of the nodes and replicas of a cluster, as functions from a shard map to the next. The
 * map says what is wanted; the leader of a shard makes its Raft group follow, and {@link #settled}
 * takes note that it did:
 *
 * <pre>
 * add       VOTER VOTER VOTER         + LEARNER  ──Raft──> VOTER VOTER VOTER VOTER
 * remove    VOTER VOTER LEAVING                  ──Raft──> VOTER VOTER
 * replace   VOTER VOTER LEAVING       + LEARNER  ──Raft──> VOTER VOTER VOTER
 * </pre>
 *
 * <p>A withdrawal races with the group, so {@link #withdraw} only marks replicas and deletes none.
 * The leader stops changing the group, and {@link #halted} then keeps those that vote.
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
    if (replicas.stream().allMatch(replica -> replica.role() == Role.LEARNER)) {
      throw new IllegalArgumentException(
          "the lost disk of node "
              + now.nodeId()
              + " held the last replica of shard "
              + shard.shardId()
              + "; restore the disk");
    }
    boolean wanted = lost.role() == Role.LEAVING ? lost.withdrawn() : !lost.withdrawn();
    if (wanted) {
      replicas.add(new ReplicaRef(now.nodeId(), now.peerId(), Role.LEARNER));
    }
    return shard.withReplicas(replicas);
  }

  /** Adds a replica on a node that has none. */
  public static ShardMap add(ShardMap map, long shardId, String nodeId) {
    Shard shard = calm(map, shardId);
    List<ReplicaRef> replicas = new ArrayList<>(shard.replicas());
    replicas.add(learner(map, shard, nodeId));
    return withReplicas(map, shard, replicas);
  }

  /** Removes the replica of a node. If it is still being added, that add or move is withdrawn. */
  public static ShardMap remove(ShardMap map, long shardId, String nodeId) {
    Shard known = shard(map, shardId);
    if (isLearner(known, nodeId)) {
      return withReplicas(
          map, known, withdrawn(known, r -> r.nodeId().equals(nodeId) || r.role() == Role.LEAVING));
    }
    Shard shard = calm(map, shardId);
    if (shard.replicas().size() == 1) {
      throw new IllegalArgumentException(
          "node " + nodeId + " would take the only replica of shard " + shardId + " with it");
    }
    return withReplicas(map, shard, leaving(shard, nodeId));
  }

  /** Moves a replica from one node to another that has none, even while it is being added. */
  public static ShardMap replace(ShardMap map, long shardId, String from, String to) {
    Shard known = shard(map, shardId);
    if (isLearner(known, from) && !known.withdrawing()) {
      List<ReplicaRef> redirected = withdrawn(known, r -> r.nodeId().equals(from));
      redirected.add(learner(map, known, to));
      return withReplicas(map, known, redirected);
    }
    Shard shard = calm(map, shardId);
    List<ReplicaRef> replicas = leaving(shard, from);
    replicas.add(learner(map, shard, to));
    return withReplicas(map, shard, replicas);
  }

  /** Withdraws all pending changes of a shard's replicas. */
  public static ShardMap withdraw(ShardMap map, long shardId) {
    Shard shard = shard(map, shardId);
    if (!shard.changing()) {
      throw new IllegalArgumentException(
          "the replicas of shard "
              + shardId
              + " are not changing: "
              + describe(shard)
              + (shard.split() == null ? "" : "; a split cannot be cancelled"));
    }
    return withReplicas(map, shard, withdrawn(shard, r -> r.role() != Role.VOTER));
  }

  private static boolean isLearner(Shard shard, String nodeId) {
    return shard.learners().stream().anyMatch(r -> r.nodeId().equals(nodeId));
  }

  private static List<ReplicaRef> withdrawn(Shard shard, Predicate<ReplicaRef> which) {
    List<ReplicaRef> replicas = new ArrayList<>(shard.replicas());
    replicas.replaceAll(
        r -> which.test(r) ? new ReplicaRef(r.nodeId(), r.peerId(), r.role(), true) : r);
    return replicas;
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
   * Takes note of what a shard's Raft group has done: learners that vote are voters, and the change
   * is over when the voters are those that the map wants.
   *
   * @param voters peer ids of the committed configuration
   * @return the same map when there is no news
   */
  public static ShardMap settled(ShardMap map, long shardId, Set<String> voters) {
    Shard shard = map.byId(shardId);
    if (shard == null) {
      return map;
    }
    boolean over = voters.equals(wanted(shard));
    return decide(
        map, shard, voters, r -> over || (r.role() == Role.LEARNER && voters.contains(r.peerId())));
  }

  /**
   * Ends a withdrawal: of the withdrawn replicas, those that vote stay.
   *
   * @param voters peer ids of the committed configuration, from a leader that has seen the
   *     withdrawal and has no change in flight
   */
  public static ShardMap halted(ShardMap map, long shardId, Set<String> voters) {
    return decide(map, shard(map, shardId), voters, ReplicaRef::withdrawn);
  }

  /** Each of the decided replicas becomes a voter if it votes, and goes if it does not. */
  private static ShardMap decide(
      ShardMap map, Shard shard, Set<String> voters, Predicate<ReplicaRef> decided) {
    List<ReplicaRef> replicas = new ArrayList<>();
    for (ReplicaRef replica : shard.replicas()) {
      if (!decided.test(replica)) {
        replicas.add(replica);
      } else if (voters.contains(replica.peerId())) {
        replicas.add(new ReplicaRef(replica.nodeId(), replica.peerId()));
      }
    }
    if (replicas.equals(shard.replicas())) {
      return map;
    }
    ShardEpoch epoch =
        new ShardEpoch(shard.epoch().rangeVersion(), shard.epoch().membershipVersion() + 1);
    return with(
        map,
        new Shard(
            shard.shardId(),
            shard.start(),
            shard.end(),
            epoch,
            replicas,
            shard.groupId(),
            shard.split()));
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
    return Draining.next(map, alive, Set.of(), shard -> true);
  }

  private static Shard shard(ShardMap map, long shardId) {
    Shard shard = map.byId(shardId);
    if (shard == null) {
      throw new IllegalArgumentException("there is no shard " + shardId);
    }
    return shard;
  }

  private static List<String> describe(Shard shard) {
    return shard.replicas().stream().map(ReplicaRef::describe).toList();
  }

  /**
   * A shard whose replicas and range are at rest.
   *
   * @throws IllegalArgumentException when they are not, or there is no such shard
   */
  static Shard calm(ShardMap map, long shardId) {
    Shard shard = shard(map, shardId);
    if (shard.changing()) {
      throw new IllegalArgumentException(
          "the replicas of shard "
              + shardId
              + " are changing already: "
              + describe(shard)
              + "; wait until that is done, or withdraw it (silkkv shard cancel "
              + shardId
              + ")");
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

  private static ShardMap withReplicas(ShardMap map, Shard shard, List<ReplicaRef> replicas) {
    return replicas.equals(shard.replicas()) ? map : with(map, shard.withReplicas(replicas));
  }

  private static ShardMap with(ShardMap map, Shard next) {
    return map.changed(map.nodes(), each -> each.shardId() == next.shardId() ? next : each);
  }
}
