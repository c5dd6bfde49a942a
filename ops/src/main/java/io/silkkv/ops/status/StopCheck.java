package io.silkkv.ops.status;

import io.silkkv.ops.admin.AdminClient.StatusOrFailure;
import io.silkkv.router.Group;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a node may stop now: each group in which it votes must keep a caught-up majority.
 * Nodes answer one after the other, so under load every follower seems to lag. One counts as caught
 * up if it has applied at the second sample what its leader had committed at the first.
 *
 * @param earlier the first sample
 * @param later the second
 * @param node the one that is to stop
 */
record StopCheck(ClusterStatus earlier, ClusterStatus later, NodeInfo node) {
  /** Why not, a line for each group; empty when it can. */
  List<String> obstacles() {
    return groups().stream()
        .flatMap(group -> obstacle(group).map(why -> name(group) + " " + why).stream())
        .toList();
  }

  /** The groups of one or two voters, which no waiting gives a majority without the node. */
  List<String> outages() {
    return groups().stream()
        .filter(group -> voters(group).contains(node.peerId()) && isSmall(voters(group)))
        .map(group ->
            name(group)
                + " has fewer than three voters, and does not serve while "
                + node.nodeId()
                + " is down")
        .toList();
  }

  private List<Group> groups() {
    ShardMap map = later.map();
    return map.groups().stream()
        .filter(group -> !map.shardsOf(group.number()).isEmpty())
        .filter(group -> group.replicaOn(node.nodeId()) != null)
        .toList();
  }

  /** Peer ids by the leader's word, because the map follows a change only later. */
  private List<String> voters(Group group) {
    GroupStatus leader = later.atLeader(group.number());
    return leader == null ? List.of() : leader.getVotersList();
  }

  private Optional<String> obstacle(Group group) {
    GroupStatus before = earlier.atLeader(group.number());
    GroupStatus leader = later.atLeader(group.number());
    if (before == null || leader == null || !leader.getLeaderReady()) {
      return Optional.of("has no leader among the nodes that answer");
    }
    if (leader.getStalledMillis() > 0) {
      return Optional.of("commits nothing");
    }
    List<String> voters = voters(group);
    if (!voters.contains(node.peerId())) {
      return Optional.empty();
    }
    // One that has lost a disk is small only until its learner votes.
    if (!leader.getVotersSettled() || (isSmall(voters) && group.changing())) {
      return Optional.of("is changing its voters");
    }
    List<String> others = voters.stream().filter(peer -> !peer.equals(node.peerId())).toList();
    List<String> flaws = new ArrayList<>();
    others.forEach(peer -> flaw(peer, others, leader, before).ifPresent(flaws::add));
    int healthy = others.size() - flaws.size();
    return flaws.isEmpty() || 2 * healthy > voters.size()
        ? Optional.empty()
        : Optional.of("needs " + node.nodeId() + " for its majority: " + String.join("; ", flaws));
  }

  /** Why a voter cannot be counted on. */
  private Optional<String> flaw(
      String peerId, List<String> remaining, GroupStatus leader, GroupStatus before) {
    NodeInfo voter = nodeOf(peerId);
    if (voter == null) {
      return Optional.of(peerId + " has lost its disk");
    }
    String id = voter.nodeId();
    StatusOrFailure answer = Objects.requireNonNull(later.nodes().get(voter));
    NodeStatus status = answer.status();
    if (status == null || !status.getPeerId().equals(peerId)) {
      return Optional.of(id + " does not answer");
    }
    if (!status.getReady()) {
      return Optional.of(id + " is not ready");
    }
    GroupStatus member = later.members(leader.getNumber()).get(id);
    if (member == null
        || member.getTerm() != leader.getTerm()
        || !member.getLeaderNodeId().equals(later.leader(leader.getNumber()))) {
      return Optional.of(id + " does not follow the leader");
    }
    if (!member.getWhole() || member.getAppliedIndex() < before.getCommittedIndex()) {
      return Optional.of(id + " has not caught up");
    }
    return later.map().nodes().stream()
        .filter(other -> remaining.contains(other.peerId()))
        .map(NodeInfo::nodeId)
        .filter(status.getHealth().getCutOffFromList()::contains)
        .findFirst()
        .map(other -> id + " cannot reach " + other);
  }

  private @Nullable NodeInfo nodeOf(String peerId) {
    return later.nodes().keySet().stream()
        .filter(each -> each.peerId().equals(peerId))
        .findFirst()
        .orElse(null);
  }

  private static boolean isSmall(List<String> voters) {
    return voters.size() < ShardMap.REPLICAS;
  }

  private static String name(Group group) {
    return "group " + group.number();
  }
}
