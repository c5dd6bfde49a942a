package io.silkkv.node.member;

import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.ReplicaStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What nodes said of themselves a moment ago, and which changes that allows. Immutable. */
public final class Census {
  private final Map<String, NodeStatus> statuses;
  private final Map<Long, ReplicaStatus> leading = new HashMap<>();
  private final Map<Long, String> leaders = new HashMap<>();

  private Census(Map<String, NodeStatus> statuses) {
    this.statuses = Map.copyOf(statuses);
    statuses.forEach(
        (nodeId, status) -> {
          for (ReplicaStatus replica : status.getReplicasList()) {
            ReplicaStatus other = leading.get(replica.getShardId());
            if (replica.getRole().equals("LEADER")
                && (other == null || other.getTerm() < replica.getTerm())) {
              leading.put(replica.getShardId(), replica);
              leaders.put(replica.getShardId(), nodeId);
            }
          }
        });
  }

  /** Asks nodes, all at once. An answer from another peer at a node's address does not count. */
  public static CompletableFuture<Census> take(Peers peers, List<NodeInfo> nodes) {
    Map<String, NodeStatus> statuses = new ConcurrentHashMap<>();
    CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
    for (NodeInfo node : nodes) {
      all =
          all.thenAcceptBoth(
              peers.status(node),
              (none, answer) ->
                  answer
                      .filter(status -> status.getPeerId().equals(node.peerId()))
                      .ifPresent(status -> statuses.put(node.nodeId(), status)));
    }
    return all.thenApply(none -> new Census(statuses));
  }

  /** The answers by node id. */
  public Map<String, NodeStatus> statuses() {
    return statuses;
  }

  /** Ids of the nodes that answered in some way. */
  public Set<String> nodes(Predicate<NodeStatus> which) {
    return statuses.values().stream()
        .filter(which)
        .map(NodeStatus::getNodeId)
        .collect(Collectors.toSet());
  }

  /** The node that leads each shard that has a leader. */
  Map<Long, String> leaders() {
    return Map.copyOf(leaders);
  }

  /** What the leader of a shard said; null when none answered. */
  public @Nullable ReplicaStatus leader(long shardId) {
    return leading.get(shardId);
  }

  /** Nodes that can take a new replica. */
  Set<String> withRoom() {
    return nodes(status -> !status.getDisk().getFull());
  }

  /** Whether every node that answered understands a withdrawal; older ones would go on changing. */
  public boolean allowsWithdrawal() {
    return nodes(status -> status.getSupportedFeatureLevel() == 0).isEmpty();
  }

  /** Why a shard's pending change or split cannot be made safely now; empty when it can. */
  public String obstacle(Shard shard) {
    if (leader(shard.shardId()) == null) {
      return "it has no leader; bring its nodes back first";
    }
    List<ReplicaRef> wanted = shard.staying().stream().filter(r -> !r.withdrawn()).toList();
    for (ReplicaRef replica : wanted) {
      NodeStatus node = statuses.get(replica.nodeId());
      boolean added = replica.role() == ReplicaRef.Role.LEARNER;
      if (added && node == null) {
        return "node " + replica.nodeId() + " does not answer; start it, or choose another node";
      }
      if ((added || shard.split() != null) && node != null && node.getDisk().getFull()) {
        return "the disk of node " + replica.nodeId() + " is full; make room first";
      }
    }
    List<String> down =
        wanted.stream()
            .filter(r -> r.role() == ReplicaRef.Role.VOTER && !works(r.nodeId(), shard.shardId()))
            .map(ReplicaRef::nodeId)
            .toList();
    if (2 * down.size() < wanted.size()) {
      return "";
    }
    return "it would have no quorum: of the remaining replicas "
        + wanted.stream().map(ReplicaRef::nodeId).toList()
        + ", "
        + down
        + " are down, cut off or damaged; bring them back or replace them first";
  }

  /** What a node said of its replica of a shard; null when nothing. */
  @Nullable ReplicaStatus replica(String nodeId, long shardId) {
    return statuses.getOrDefault(nodeId, NodeStatus.getDefaultInstance()).getReplicasList().stream()
        .filter(replica -> replica.getShardId() == shardId)
        .findFirst()
        .orElse(null);
  }

  private boolean works(String nodeId, long shardId) {
    ReplicaStatus replica = replica(nodeId, shardId);
    return replica != null
        && !replica.getRole().equals("CLOSED")
        && !replica.getLeaderNodeId().isEmpty()
        && replica.getRepair().getDamage().isEmpty();
  }
}
