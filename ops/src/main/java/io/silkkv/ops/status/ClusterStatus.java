package io.silkkv.ops.status;

import io.silkkv.node.platform.ReleaseVersion;
import io.silkkv.ops.admin.AdminClient.StatusOrFailure;
import io.silkkv.router.Group;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.ReplicaStatus;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The shard map, joined with what the nodes say of its groups and shards. Immutable. */
public final class ClusterStatus {
  private final ShardMap map;
  private final Map<NodeInfo, StatusOrFailure> nodes;
  private final Map<Long, Map<String, GroupStatus>> members = new HashMap<>();
  private final Map<Long, Map<String, ReplicaStatus>> replicas = new HashMap<>();

  public ClusterStatus(ShardMap map, Map<NodeInfo, StatusOrFailure> nodes) {
    this.map = map;
    this.nodes = Collections.unmodifiableMap(new LinkedHashMap<>(nodes));
    for (StatusOrFailure answer : nodes.values()) {
      NodeStatus node = answer.status();
      if (node == null) {
        continue;
      }
      for (GroupStatus member : node.getGroupsList()) {
        members
            .computeIfAbsent(member.getNumber(), _ -> new LinkedHashMap<>())
            .put(node.getNodeId(), member);
      }
      for (ReplicaStatus replica : node.getReplicasList()) {
        replicas
            .computeIfAbsent(replica.getShardId(), _ -> new LinkedHashMap<>())
            .put(node.getNodeId(), replica);
      }
    }
  }

  /**
   * Whether all nodes are ready and none is too old, no replica is damaged, all shards have a
   * leader that commits and that their voters hear, and no full disk refuses their writes. An empty
   * group needs no leader.
   */
  public boolean healthy() {
    return nodes.values().stream()
            .map(StatusOrFailure::status)
            .allMatch(node -> node != null && node.getReady() && node.getFault().isEmpty())
        && outdated().isEmpty()
        && full().isEmpty()
        && replicas.values().stream()
            .flatMap(byNode -> byNode.values().stream())
            .allMatch(replica -> replica.getRepair().getDamage().isEmpty())
        && nodes.keySet().stream().allMatch(node -> unheardAt(node).isEmpty())
        && map.groups().stream().allMatch(group -> stalledMillis(group.number()) == 0)
        && map.all().stream().noneMatch(shard -> leader(shard.groupNumber()).isEmpty());
  }

  /** The nodes whose release is too old for this one. They count for no majority. */
  List<NodeStatus> outdated() {
    return nodes.values().stream()
        .map(StatusOrFailure::status)
        .filter(Objects::nonNull)
        .filter(node -> ReleaseVersion.isTooOld(node.getVersion()))
        .toList();
  }

  /** The groups that have a leader, which their voter on this node does not hear. */
  List<Long> unheardAt(NodeInfo node) {
    return map.groups().stream()
        .filter(group -> group.replicas().contains(new ReplicaRef(node.nodeId(), node.peerId())))
        .map(Group::number)
        .filter(group -> !map.shardsOf(group).isEmpty() && !leader(group).isEmpty())
        .filter(group -> missesLeader(members(group).get(node.nodeId())))
        .toList();
  }

  private static boolean missesLeader(@Nullable GroupStatus member) {
    return member != null && member.getLeaderlessMillis() > 0;
  }

  /** The nodes whose disks keep data shards from taking writes. */
  List<NodeStatus> full() {
    return nodes.values().stream()
        .map(StatusOrFailure::status)
        .filter(Objects::nonNull)
        .filter(node -> node.getDisk().getFull())
        .filter(node -> map.shards().stream().anyMatch(s -> s.replicaOn(node.getNodeId()) != null))
        .toList();
  }

  /** The node that leads the meta shard. */
  public Optional<NodeInfo> coordinator() {
    return Optional.ofNullable(map.findNode(leader(ShardMap.META_SHARD_ID)));
  }

  ShardMap map() {
    return map;
  }

  Map<NodeInfo, StatusOrFailure> nodes() {
    return nodes;
  }

  static String state(StatusOrFailure answer) {
    NodeStatus status = answer.status();
    if (status == null) {
      return answer.failure();
    }
    if (!status.getFault().isEmpty()) {
      return "fault: " + status.getFault();
    }
    return status.getReady() ? "ready" : "not ready";
  }

  /** By node id. */
  Map<String, GroupStatus> members(long group) {
    return members.getOrDefault(group, Map.of());
  }

  /** By node id. */
  Map<String, ReplicaStatus> replicas(Shard shard) {
    return replicas.getOrDefault(shard.shardId(), Map.of());
  }

  /** Node id, or empty. Only a leader's own word counts: others may name one that is gone. */
  String leader(long group) {
    return members(group).entrySet().stream()
        .filter(member -> member.getValue().getRole().equals("LEADER"))
        .max(Comparator.comparingLong(member -> member.getValue().getTerm()))
        .map(Map.Entry::getKey)
        .orElse("");
  }

  /** For how long a group's leader has had entries and committed none; 0 if that is not long. */
  long stalledMillis(long group) {
    GroupStatus leader = atLeader(group);
    return leader == null ? 0 : leader.getStalledMillis();
  }

  /** What a group's leader says of it; null when nothing. */
  @Nullable GroupStatus atLeader(long group) {
    return members(group).get(leader(group));
  }

  /** What a shard's leader says of it; null when nothing. */
  @Nullable ReplicaStatus atLeader(Shard shard) {
    return replicas(shard).get(leader(shard.groupNumber()));
  }

  /** Committed entries that a member still has to apply. */
  long lag(GroupStatus member) {
    return lag(member.getNumber(), member.getCommittedIndex(), member.getAppliedIndex());
  }

  /** The lag of a shard, in the group that has it on that node: a handover may be under way. */
  long lag(ReplicaStatus replica) {
    return lag(replica.getGroup(), replica.getCommittedIndex(), replica.getAppliedIndex());
  }

  private long lag(long group, long committed, long applied) {
    GroupStatus leader = atLeader(group);
    return Math.max(0, (leader == null ? committed : leader.getCommittedIndex()) - applied);
  }

  /** Shards whose data a member is waiting for. */
  static List<Long> lacking(GroupStatus member) {
    if (member.getWhole()) {
      return List.of();
    }
    Set<Long> held = Set.copyOf(member.getHeldList());
    return member.getShardsList().stream().filter(id -> !held.contains(id)).toList();
  }
}
