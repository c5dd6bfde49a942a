package io.silkkv.router;

import io.silkkv.router.ReplicaRef.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Changes of the nodes and replicas of a cluster, as functions from a shard map to the next. The
 * map says what is wanted; the leader of a Raft group makes it follow, and {@link #settled} records
 * that it did:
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
 * <p>An operator changes the replicas of one shard, which holds them (see {@link
 * ManualPlacements}). If it shares its group, it is first handed to a new one; until then a
 * withdrawal takes effect at once. Drains and lost disks change whole groups, and so does
 * withdrawing or redirecting such a change.
 *
 * <p>The planner may be quicker than an operator. So a request for what is so already, or under
 * way, only holds the replicas.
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
   * @throws IllegalArgumentException also when a group needs the lost disk for its majority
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
            known != null && known.draining(),
            known == null ? "" : known.zone());
    if (joined.equals(known)) {
      return map;
    }
    if (map.hasForgotten(node.peerId())) {
      throw new IllegalArgumentException(
          "node "
              + node.nodeId()
              + " was taken out of the cluster (drain --forget, or recover); stop it, or start it with an empty"
              + " data directory and cluster.join=true");
    }
    checkAddresses(map, joined);
    MapEditor next = new MapEditor(map);
    next.nodes.removeIf(other -> other.nodeId().equals(node.nodeId()));
    next.nodes.add(joined);
    next.nodes.sort(Comparator.comparing(NodeInfo::nodeId));
    if (known != null && !known.peerId().equals(node.peerId())) {
      map.groups().forEach(group -> next.put(replaceLostDisk(map, group, known, joined)));
    }
    return next.finish();
  }

  /** Checks that no other node of a map has an address of this one. */
  public static void checkAddresses(ShardMap map, NodeInfo joined) {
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
  private static Group replaceLostDisk(ShardMap map, Group group, NodeInfo before, NodeInfo now) {
    ReplicaRef lost = group.replicaOf(before.peerId());
    if (lost == null) {
      return group;
    }
    List<ReplicaRef> replicas = new ArrayList<>(group.replicas());
    replicas.remove(lost);
    if (replicas.stream().allMatch(replica -> replica.role() == Role.LEARNER)) {
      List<Shard> shards = map.shardsOf(group.number());
      throw new IllegalArgumentException(
          "the lost disk of node "
              + now.nodeId()
              + " held the last replica of "
              + (shards.size() == 1
                  ? "shard " + shards.get(0).shardId()
                  : "group " + group.number())
              + "; restore the disk");
    }
    if (lost.role() != Role.LEARNER) {
      requireMajority(group, lost);
    }
    boolean wanted = lost.role() == Role.LEAVING ? lost.withdrawn() : !lost.withdrawn();
    if (wanted) {
      replicas.add(new ReplicaRef(now.nodeId(), now.peerId(), Role.LEARNER));
    }
    return group.withReplicas(replicas);
  }

  /**
   * Without a majority Raft cannot replace the lost voter. A learner may stand for a voter that was
   * lost before and that Raft still counts.
   */
  private static void requireMajority(Group group, ReplicaRef lost) {
    int voters = group.replicas().size() - group.learners().size();
    long wanted = group.staying().stream().filter(replica -> !replica.withdrawn()).count();
    if (2L * (voters - 1) <= Math.max(voters, wanted)) {
      throw new IllegalArgumentException(
          "without the old disk of node "
              + lost.nodeId()
              + ", group "
              + group.number()
              + " has no majority: "
              + group.replicas().stream().map(ReplicaRef::describe).toList()
              + ". Start the node on that disk, or wait until the other replicas are complete. If"
              + " most disks are lost, use 'silkkv recover'");
    }
  }

  /** Adds a replica on a node. */
  public static ShardMap add(ShardMap map, long shardId, String nodeId) {
    if (endsWith(Require.shard(map, shardId), nodeId) && !map.node(nodeId).draining()) {
      return ManualPlacements.keepReplicas(map, shardId);
    }
    checkCanTake(map, Require.shardAtRest(map, shardId), nodeId);
    return begin(map, new ReplicaChange(shardId, nodeId, ""));
  }

  /** Removes the replica of a node. If it is still being added, that add or move is withdrawn. */
  public static ShardMap remove(ShardMap map, long shardId, String nodeId) {
    Shard shard = Require.shard(map, shardId);
    ReplicaChange waiting = waiting(map, shardId);
    if (waiting != null && isLearner(shard, nodeId) && waiting.add().equals(nodeId)) {
      return withdraw(map, shardId);
    }
    Group group = map.groupOf(shard);
    if (isLearner(group, nodeId)) {
      return withReplicas(
          map, group, withdrawn(group, r -> r.nodeId().equals(nodeId) || r.role() == Role.LEAVING));
    }
    if (endsWithout(map, shard, nodeId)) {
      return ManualPlacements.keepReplicas(map, shardId);
    }
    if (Require.shardAtRest(map, shardId).replicas().size() == 1) {
      throw new IllegalArgumentException(
          "node " + nodeId + " would take the only replica of shard " + shardId + " with it");
    }
    return begin(map, new ReplicaChange(shardId, "", nodeId));
  }

  /** Moves a replica from one node to another that has none, even while it is being added. */
  public static ShardMap replace(ShardMap map, long shardId, String from, String to) {
    Shard shard = Require.shard(map, shardId);
    if (endsWithout(map, shard, from) && endsWith(shard, to) && !map.node(to).draining()) {
      return ManualPlacements.keepReplicas(map, shardId);
    }
    ReplicaChange waiting = waiting(map, shardId);
    if (waiting != null && isLearner(shard, from) && waiting.add().equals(from)) {
      checkCanTake(map, shard, to);
      return begin(map, new ReplicaChange(shardId, to, waiting.remove()));
    }
    Group group = map.groupOf(shard);
    if (isLearner(group, from) && !group.withdrawing()) {
      checkCanTake(map, shard, to);
      List<ReplicaRef> redirected = withdrawn(group, r -> r.nodeId().equals(from));
      redirected.add(new ReplicaRef(to, map.node(to).peerId(), Role.LEARNER));
      return withReplicas(map, group, redirected);
    }
    checkHolds(Require.shardAtRest(map, shardId), from);
    checkCanTake(map, shard, to);
    return begin(map, new ReplicaChange(shardId, to, from));
  }

  /** Whether a shard has a replica on a node once its change has ended. */
  private static boolean endsWith(Shard shard, String nodeId) {
    ReplicaRef replica = shard.replicaOn(nodeId);
    return replica != null && replica.role() != Role.LEAVING && !replica.withdrawn();
  }

  /** Not the opposite of {@link #endsWith}: it is open how a withdrawal ends. */
  private static boolean endsWithout(ShardMap map, Shard shard, String nodeId) {
    ReplicaRef replica = shard.replicaOn(map.node(nodeId).nodeId());
    return replica == null || (replica.role() == Role.LEAVING && !replica.withdrawn());
  }

  /** Moves a replica of the whole group of a shard at rest. */
  static ShardMap replaceInGroup(ShardMap map, Shard shard, String from, String to) {
    Group group = map.groupOf(shard);
    return withReplicas(
        map, group, new ReplicaChange(shard.shardId(), to, from).appliedTo(group, map.nodes()));
  }

  private static ShardMap begin(ShardMap map, ReplicaChange change) {
    if (map.shardsOf(Require.shard(map, change.shardId()).groupNumber()).size() > 1) {
      Require.groupBelowLimit(map);
    }
    MapEditor next = new MapEditor(map);
    next.replicaChanges.put(change.shardId(), change);
    next.pinned.remove(change.shardId());
    next.held.add(change.shardId());
    return next.finish();
  }

  private static @Nullable ReplicaChange waiting(ShardMap map, long shardId) {
    return map.grouping().replicaChanges().stream()
        .filter(change -> change.shardId() == shardId)
        .findFirst()
        .orElse(null);
  }

  /** Withdraws the waiting change of a shard's replicas, or else all that its group has begun. */
  public static ShardMap withdraw(ShardMap map, long shardId) {
    Shard shard = Require.shard(map, shardId);
    if (!shard.changing()) {
      String pending =
          shard.split() != null ? "split" : map.merge(shardId) != null ? "merge" : "handover";
      throw new IllegalArgumentException(
          "the replicas of shard "
              + shardId
              + " are not changing: "
              + Require.describe(shard)
              + (map.atRest(shardId) ? "" : "; a " + pending + " cannot be cancelled"));
    }
    if (waiting(map, shardId) != null) {
      MapEditor next = new MapEditor(map);
      next.replicaChanges.remove(shardId);
      return next.finish();
    }
    Group group = map.groupOf(shard);
    return withReplicas(map, group, withdrawn(group, r -> r.role() != Role.VOTER));
  }

  private static boolean isLearner(Replicated of, String nodeId) {
    return of.learners().stream().anyMatch(r -> r.nodeId().equals(nodeId));
  }

  private static List<ReplicaRef> withdrawn(Group group, Predicate<ReplicaRef> which) {
    List<ReplicaRef> replicas = new ArrayList<>(group.replicas());
    replicas.replaceAll(
        r -> which.test(r) ? new ReplicaRef(r.nodeId(), r.peerId(), r.role(), true) : r);
    return replicas;
  }

  /** Marks a node to be emptied, or takes that back. */
  public static ShardMap drain(ShardMap map, String nodeId, boolean draining) {
    NodeInfo node = map.node(nodeId);
    if (node.draining() == draining) {
      return map;
    }
    MapEditor next = new MapEditor(map);
    next.nodes.set(
        next.nodes.indexOf(node),
        new NodeInfo(
            nodeId,
            node.address(),
            node.raftAddress(),
            node.httpAddress(),
            node.peerId(),
            draining,
            node.zone()));
    return next.finish();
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
   * Records what a shard's Raft group has done: learners that vote are voters, and the change is
   * over when the voters are those that the map wants.
   *
   * @param voters peer ids of the committed configuration
   * @return the same map when there is no news
   */
  public static ShardMap settled(ShardMap map, long shardId, Set<String> voters) {
    Shard shard = map.byId(shardId);
    return shard == null ? map : settled(map, map.groupOf(shard), voters);
  }

  /** As {@link #settled(ShardMap, long, Set)}, for a group of the map. */
  public static ShardMap settled(ShardMap map, Group group, Set<String> voters) {
    boolean over = voters.equals(group.wanted());
    return decide(
        map, group, voters, r -> over || (r.role() == Role.LEARNER && voters.contains(r.peerId())));
  }

  /**
   * Ends a withdrawal: of the withdrawn replicas, those that vote stay.
   *
   * @param voters peer ids of the committed configuration, from a leader that has seen the
   *     withdrawal and has no change in flight
   */
  public static ShardMap halted(ShardMap map, Group group, Set<String> voters) {
    return decide(map, group, voters, ReplicaRef::withdrawn);
  }

  /** Each of the decided replicas becomes a voter if it votes, and goes if it does not. */
  private static ShardMap decide(
      ShardMap map, Group group, Set<String> voters, Predicate<ReplicaRef> decided) {
    List<ReplicaRef> replicas = new ArrayList<>();
    for (ReplicaRef replica : group.replicas()) {
      if (!decided.test(replica)) {
        replicas.add(replica);
      } else if (voters.contains(replica.peerId())) {
        replicas.add(new ReplicaRef(replica.nodeId(), replica.peerId()));
      }
    }
    if (replicas.equals(group.replicas())) {
      return map;
    }
    MapEditor next = new MapEditor(map);
    next.put(group.withReplicas(replicas));
    map.shardsOf(group.number()).forEach(shard -> next.put(shard.withNextMembership()));
    return next.finish();
  }

  /** Peer ids that are to be the voters of a shard. */
  public static Set<String> wanted(Shard shard) {
    return shard.wanted();
  }

  private static void checkCanTake(ShardMap map, Shard shard, String nodeId) {
    NodeInfo node = map.node(nodeId);
    if (node.draining()) {
      throw new IllegalArgumentException("node " + nodeId + " is being drained");
    }
    if (shard.replicaOn(nodeId) != null) {
      throw new IllegalArgumentException(
          "node "
              + nodeId
              + " has a replica of shard "
              + shard.shardId()
              + " already; name another node, or remove a replica (silkkv shard remove-replica)");
    }
  }

  private static void checkHolds(Shard shard, String nodeId) {
    if (shard.replicaOn(nodeId) == null) {
      throw new IllegalArgumentException(
          "shard "
              + shard.shardId()
              + " has no replica on node '"
              + nodeId
              + "'; it has on "
              + Require.describe(shard));
    }
  }

  private static ShardMap withReplicas(ShardMap map, Group group, List<ReplicaRef> replicas) {
    if (replicas.equals(group.replicas())) {
      return map;
    }
    if (map.isTied(group.number())) {
      throw Require.waitFor(true, "group " + group.number() + " has a handover or merge under way");
    }
    MapEditor next = new MapEditor(map);
    next.put(group.withReplicas(replicas));
    return next.finish();
  }
}
