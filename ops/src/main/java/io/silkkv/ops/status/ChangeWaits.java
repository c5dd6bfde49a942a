package io.silkkv.ops.status;

import io.silkkv.ops.admin.AdminClient.StatusOrFailure;
import io.silkkv.router.Group;
import io.silkkv.router.Handover;
import io.silkkv.router.Merge;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.ReplicaStatus;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a pending change waits for, as words that follow "waits for". It goes through the conditions
 * of the nodes' own steps, by what they say of themselves, and names the first that is not met.
 */
public final class ChangeWaits {
  private final ClusterStatus status;
  private final ShardMap map;

  public ChangeWaits(ClusterStatus status) {
    this.status = status;
    this.map = status.map();
  }

  /** For {@code status}: a line for each pending change, as far as they fit a screen. */
  List<String> notes() {
    Stream<String> groups =
        map.groups().stream()
            .filter(Group::changing)
            .map(group -> "group " + group.number() + " waits for " + of(group));
    Stream<String> shards =
        map.shards().stream()
            .filter(shard -> !ShardText.operations(map, shard).isEmpty())
            .map(shard -> "shard " + shard.shardId() + " waits for " + of(shard));
    return Stream.concat(groups, shards).limit(StatusText.MAX_SHARDS).toList();
  }

  /** Of the first of some shards that has a pending change; else only a missing coordinator. */
  public Optional<String> ofAny(Predicate<Shard> concerned) {
    return map.all().stream()
        .filter(shard -> concerned.test(shard) && !map.atRest(shard.shardId()))
        .findFirst()
        .map(this::of)
        .or(this::coordinator);
  }

  /** Of a shard that is not at rest. */
  private String of(Shard shard) {
    Group group = map.groupOf(shard);
    return coordinator()
        .or(() -> leader(group))
        .or(() -> group.changing() ? Optional.of(of(group)) : Optional.empty())
        .or(() -> handover(shard.shardId()))
        .or(() -> Optional.ofNullable(map.merge(shard.shardId())).map(m -> merge(group, m)))
        .or(() -> Optional.ofNullable(shard.split()).map(s -> made(group, s.newShardId())))
        .orElseGet(() -> recorded(group));
  }

  /** Of a group whose replicas change. */
  private String of(Group group) {
    return coordinator()
        .or(() -> leader(group))
        .or(() ->
            group.withdrawing()
                ? Optional.of(byLeader(group, "stop the change"))
                : Optional.empty())
        .or(() -> first(group.learners(), learner -> newReplica(group, learner.nodeId())))
        .or(() -> majority(group, group.staying()))
        .orElseGet(() -> hasVoters(group) ? recorded(group) : byLeader(group, "change the voters"));
  }

  private Optional<String> coordinator() {
    return status.coordinator().isPresent()
        ? Optional.empty()
        : Optional.of("a leader of the meta shard" + absent(map.groupOf(map.meta()).replicas()));
  }

  private Optional<String> leader(Group group) {
    String leader = status.leader(group.number());
    GroupStatus lead = status.members(group.number()).get(leader);
    if (lead == null) {
      return Optional.of("a leader of group " + group.number() + absent(group.replicas()));
    }
    return lead.getLeaderReady()
        ? informed(leader)
        : Optional.of(byLeader(group, "commit and apply its log"));
  }

  private Optional<String> informed(String nodeId) {
    NodeStatus node = node(nodeId);
    return node != null && node.getShardMapVersion() < map.version()
        ? Optional.of(nodeId + " to get the current shard map")
        : Optional.empty();
  }

  private Optional<String> newReplica(Group group, String nodeId) {
    if (node(nodeId) == null) {
      return Optional.of(nodeId + " to answer");
    }
    GroupStatus member = status.members(group.number()).get(nodeId);
    return freeSpace(nodeId)
        .or(() -> informed(nodeId))
        .or(() -> {
          if (member == null || member.getLeaderNodeId().isEmpty()) {
            return Optional.of(byLeader(group, "reach the Raft port of " + nodeId));
          }
          if (!member.getWhole()) {
            return Optional.of(copy(nodeId, ClusterStatus.lacking(member)));
          }
          return voters(group).contains(Objects.requireNonNull(node(nodeId)).getPeerId())
              ? Optional.empty()
              : Optional.of(nodeId + " to catch up with the log");
        });
  }

  private String copy(String nodeId, List<Long> shardIds) {
    String detail =
        Objects.requireNonNull(node(nodeId)).getReplicasList().stream()
            .filter(replica -> shardIds.contains(replica.getShardId()))
            .map(ReplicaStatus::getRepair)
            .filter(repair -> !repair.getDetail().isEmpty())
            .map(repair -> " (" + repair.getDetail() + ")")
            .findFirst()
            .orElse("");
    return nodeId + " to copy the data of shards " + ShardText.ids(shardIds) + detail;
  }

  private Optional<String> majority(Group group, List<ReplicaRef> replicas) {
    List<String> missing =
        replicas.stream()
            .map(ReplicaRef::nodeId)
            .filter(nodeId -> !has(group, nodeId, GroupStatus::getWhole))
            .toList();
    return 2 * missing.size() < replicas.size()
        ? Optional.empty()
        : Optional.of(
            "a majority of group " + group.number() + ": " + missing + " are down or lack data");
  }

  private Optional<String> handover(long shardId) {
    Handover handover = map.handover(shardId);
    if (handover == null) {
      return Optional.empty();
    }
    Group target = Objects.requireNonNull(map.group(handover.to()));
    return leader(target)
        .or(() -> majority(target, target.replicas()))
        .or(() ->
            Optional.of(
                isHeld(target, shardId)
                    ? recorded(target)
                    : "group " + target.number() + " to adopt and flush shard " + shardId));
  }

  private String merge(Group group, Merge merge) {
    return handover(merge.left())
        .or(() -> handover(merge.right()))
        .or(() -> first(group.replicas(), replica -> freeSpace(replica.nodeId())))
        .orElseGet(() -> made(group, merge.newShardId()));
  }

  private String made(Group group, long newShardId) {
    return isHeld(group, newShardId)
        ? recorded(group)
        : majority(group, group.replicas())
            .orElse("the replicas to write the files of shard " + newShardId);
  }

  /** The change is made, and the map does not show that yet. */
  private String recorded(Group group) {
    String coordinator = status.leader(ShardMap.META_SHARD_ID);
    List<String> unreached =
        Objects.requireNonNull(node(coordinator)).getHealth().getCutOffFromList().stream()
            .filter(nodeId -> group.replicaOn(nodeId) != null)
            .toList();
    return "the coordinator "
        + coordinator
        + (unreached.isEmpty() ? " to record it in the shard map" : " to reach " + unreached);
  }

  private Optional<String> freeSpace(String nodeId) {
    NodeStatus node = node(nodeId);
    return node != null && node.getDisk().getFull()
        ? Optional.of("free space on the full disk of " + nodeId)
        : Optional.empty();
  }

  private String byLeader(Group group, String step) {
    return status.leader(group.number())
        + ", the leader of group "
        + group.number()
        + ", to "
        + step;
  }

  private String absent(List<ReplicaRef> replicas) {
    List<String> silent =
        replicas.stream().map(ReplicaRef::nodeId).filter(nodeId -> node(nodeId) == null).toList();
    return silent.isEmpty() ? "" : ": " + silent + " do not answer";
  }

  private boolean hasVoters(Group group) {
    return group.wanted().equals(Set.copyOf(voters(group)));
  }

  /** Peer ids, as the leader has them. */
  private List<String> voters(Group group) {
    GroupStatus lead = status.members(group.number()).get(status.leader(group.number()));
    return lead == null ? List.of() : lead.getVotersList();
  }

  private boolean isHeld(Group group, long shardId) {
    long holders =
        group.replicas().stream()
            .filter(each -> has(group, each.nodeId(), said -> said.getHeldList().contains(shardId)))
            .count();
    return 2 * holders > group.replicas().size();
  }

  private boolean has(Group group, String nodeId, Predicate<GroupStatus> property) {
    GroupStatus member = status.members(group.number()).get(nodeId);
    return member != null && property.test(member);
  }

  private @Nullable NodeStatus node(String nodeId) {
    NodeInfo known = map.findNode(nodeId);
    StatusOrFailure answer = known == null ? null : status.nodes().get(known);
    return answer == null ? null : answer.status();
  }

  private static Optional<String> first(
      List<ReplicaRef> replicas, Function<ReplicaRef, Optional<String>> wait) {
    return replicas.stream().map(wait).flatMap(Optional::stream).findFirst();
  }
}
