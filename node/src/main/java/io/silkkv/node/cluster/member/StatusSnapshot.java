package io.silkkv.node.cluster.member;

import io.silkkv.node.cluster.peer.StatusSource;
import io.silkkv.node.cluster.placement.Placer;
import io.silkkv.router.Group;
import io.silkkv.router.Handover;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.placement.GroupStatistics;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.NodeStatus;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What nodes said of themselves a moment ago, and which changes that allows. Immutable. */
public final class StatusSnapshot {
  private final Map<String, NodeStatus> statuses;

  /** By group number, then by node id. */
  private final Map<Long, Map<String, GroupStatus>> groups = new HashMap<>();

  private final Map<Long, String> leaders = new HashMap<>();

  private StatusSnapshot(Map<String, NodeStatus> statuses) {
    this.statuses = Collections.unmodifiableMap(new TreeMap<>(statuses));
    statuses.forEach((nodeId, status) -> {
      for (GroupStatus group : status.getGroupsList()) {
        groups.computeIfAbsent(group.getNumber(), number -> new HashMap<>()).put(nodeId, group);
        GroupStatus other = leader(group.getNumber());
        if (group.getRole().equals("LEADER")
            && (other == null || other.getTerm() < group.getTerm())) {
          leaders.put(group.getNumber(), nodeId);
        }
      }
    });
  }

  /** Asks nodes, all at once. An answer from another peer at a node's address does not count. */
  public static CompletableFuture<StatusSnapshot> take(StatusSource peers, List<NodeInfo> nodes) {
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
    return all.thenApply(none -> new StatusSnapshot(statuses));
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

  /** All that the planner needs of it. */
  Placer.Seen seen(ShardMap map, String self, long metaTerm) {
    Map<Long, GroupStatistics> led = new HashMap<>();
    for (Group group : map.groups()) {
      String leader = leaders.get(group.number());
      if (leader != null) {
        Set<String> working =
            group.replicas().stream()
                .map(ReplicaRef::nodeId)
                .filter(nodeId -> works(nodeId, group.number()))
                .collect(Collectors.toSet());
        led.put(group.number(), new GroupStatistics(leader, isHealthy(group), working));
      }
    }
    return new Placer.Seen(self, metaTerm, statuses, led);
  }

  /** What the leader of a group said; null when none answered. */
  public @Nullable GroupStatus leader(long number) {
    String nodeId = leaders.get(number);
    return nodeId == null ? null : group(nodeId, number);
  }

  /** What a node said of its replica of a group; null when nothing. */
  @Nullable GroupStatus group(String nodeId, long number) {
    return groups.getOrDefault(number, Map.of()).get(nodeId);
  }

  /** Why a shard's pending operation cannot be made safely now; empty when it can. */
  public String obstacle(Shard shard) {
    if (leader(shard.groupNumber()) == null) {
      return "it has no leader; bring its nodes back first";
    }
    List<ReplicaRef> wanted = shard.staying().stream().filter(r -> !r.withdrawn()).toList();
    for (ReplicaRef replica : wanted) {
      NodeStatus node = statuses.get(replica.nodeId());
      boolean added = replica.role() == ReplicaRef.Role.LEARNER;
      if (added && node == null) {
        return "node " + replica.nodeId() + " does not answer; start it, or choose another node";
      }
      // A merge rewrites tables. A split only links them, and lets a part of the shard move away.
      boolean needsRoom = added || (!shard.changing() && shard.split() == null);
      if (needsRoom && node != null && node.getDisk().getFull()) {
        return "the disk of node " + replica.nodeId() + " is full; free space first";
      }
    }
    List<String> down =
        wanted.stream()
            .filter(r -> r.role() == ReplicaRef.Role.VOTER && !serves(r.nodeId(), shard))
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

  /**
   * Whether a group has its shards, and all its replicas work on nodes that are ready and have free
   * space.
   */
  boolean isHealthy(Group group) {
    for (ReplicaRef replica : group.replicas()) {
      NodeStatus node = statuses.get(replica.nodeId());
      if (node == null
          || !node.getReady()
          || node.getDisk().getFull()
          || !works(replica.nodeId(), group.number())) {
        return false;
      }
    }
    GroupStatus leader = leader(group.number());
    return leader != null
        && leader.getLeaderReady()
        && (leader.getFounded() || group.number() == ShardMap.META_SHARD_ID);
  }

  /**
   * Whether a majority of a group has a shard durably. A replica that lags may still report it from
   * an earlier stay in the group, and does not count.
   */
  boolean majorityHolds(Group group, long shardId) {
    int holders = 0;
    for (ReplicaRef replica : group.replicas()) {
      GroupStatus status = group(replica.nodeId(), group.number());
      if (replica.role() == ReplicaRef.Role.VOTER
          && status != null
          && status.getAppliedIndex() >= group.releasedIndex()
          && status.getHeldList().contains(shardId)) {
        holders++;
      }
    }
    return 2 * holders > group.replicas().size();
  }

  /**
   * Whether a group has committed a list of voters without a peer, and a majority of those follow
   * its leader and lack nothing. A leader that was deposed has no such majority.
   */
  boolean doesWithout(long number, String peerId) {
    GroupStatus leader = leader(number);
    if (leader == null || !leader.getLeaderReady() || leader.getVotersList().contains(peerId)) {
      return false;
    }
    List<GroupStatus> whole =
        statuses.values().stream()
            .filter(node -> leader.getVotersList().contains(node.getPeerId()))
            .map(node -> group(node.getNodeId(), number))
            .filter(Objects::nonNull)
            .filter(each -> each.getWhole() && each.getTerm() == leader.getTerm())
            .filter(each -> each.getVotersList().equals(leader.getVotersList()))
            .toList();
    // The leader may be busy with the next change, which its followers do not know of yet.
    return 2 * whole.size() > leader.getVotersCount()
        && whole.stream().anyMatch(GroupStatus::getVotersSettled);
  }

  /** The most advanced replica of a handover's source that has released the shard, or null. */
  @Nullable GroupStatus releaser(Handover handover) {
    return groups.getOrDefault(handover.from(), Map.of()).values().stream()
        .filter(status ->
            status.getReleasedList().stream()
                .anyMatch(r ->
                    r.getShardId() == handover.shardId() && r.getHandoverId() == handover.id()))
        .max(Comparator.comparingLong(GroupStatus::getAppliedIndex))
        .orElse(null);
  }

  private boolean works(String nodeId, long number) {
    GroupStatus status = group(nodeId, number);
    return status != null && hasLeader(status) && status.getWhole();
  }

  /** What other shards of the group lack, for example while they are merged, is no obstacle. */
  private boolean serves(String nodeId, Shard shard) {
    GroupStatus status = group(nodeId, shard.groupNumber());
    return status != null
        && hasLeader(status)
        && (status.getWhole() || status.getHeldList().contains(shard.shardId()));
  }

  /** Whether a node has a replica of a group that Raft has not closed. */
  boolean runs(String nodeId, long number) {
    GroupStatus status = group(nodeId, number);
    return status != null && isOpen(status);
  }

  private static boolean isOpen(GroupStatus status) {
    return !status.getRole().equals("CLOSED");
  }

  private static boolean hasLeader(GroupStatus status) {
    return isOpen(status) && !status.getLeaderNodeId().isEmpty();
  }
}
