package io.silkkv.node.control;

import io.silkkv.node.cluster.Peers;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.router.NodeInfo;
import io.silkkv.v1.GroupStatus;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The groups in which a starting node may have acknowledged writes, whatever its disk shows. */
public final class StartedGroups {
  private StartedGroups() {}

  /**
   * None if a stored map lists them. A founder without one may be late or wiped, so it asks the
   * other nodes which groups have committed a write. If it is only late, those had a majority
   * without it, and need not wait for its vote.
   */
  public static Set<Long> of(String peerId, ShardMapHolder maps, Peers peers) {
    List<NodeInfo> nodes = maps.map().nodes();
    if (maps.confirmed() || nodes.stream().noneMatch(node -> node.peerId().equals(peerId))) {
      return Set.of();
    }
    var answers =
        nodes.stream().filter(node -> !node.peerId().equals(peerId)).map(peers::status).toList();
    return answers.stream()
        .flatMap(answer -> answer.join().stream())
        .flatMap(status -> status.getGroupsList().stream())
        .filter(group -> group.getCommittedIndex() > 0)
        .map(GroupStatus::getNumber)
        .collect(Collectors.toSet());
  }
}
