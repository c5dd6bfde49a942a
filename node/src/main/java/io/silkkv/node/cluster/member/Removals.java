package io.silkkv.node.cluster.member;

import io.silkkv.node.cluster.peer.Peers;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Asks groups whether they have removed this node's replica. The shard map cannot tell: it drops a
 * replica whose disk seems lost before Raft does, and that disk may come back. Confined to the
 * thread of the {@link ReplicaKeeper}; never waits.
 */
final class Removals {
  private final String peerId;
  private final Peers peers;
  private @Nullable Question open;

  private record Question(Set<Long> groups, CompletableFuture<StatusSnapshot> answers) {}

  Removals(String peerId, Peers peers) {
    this.peerId = peerId;
    this.peers = peers;
  }

  /**
   * Those of the groups that do without this node. Ask again until it is all of them.
   *
   * @param unlisted groups for which the map has no replica here
   * @return empty while nodes are being asked
   */
  Optional<Set<Long>> committed(ShardMap map, Set<Long> unlisted) {
    Question question = open;
    if (question == null || !unlisted.containsAll(question.groups())) {
      question = ask(map, unlisted);
    }
    open = question.answers().isDone() ? null : question;
    if (open != null) {
      return Optional.empty();
    }
    StatusSnapshot snapshot = question.answers().join();
    // A group ends only after a majority of another has taken over its last shard.
    return Optional.of(
        question.groups().stream()
            .filter(number -> map.group(number) == null || snapshot.doesWithout(number, peerId))
            .collect(Collectors.toSet()));
  }

  private Question ask(ShardMap map, Set<Long> groups) {
    List<NodeInfo> members =
        map.groups().stream()
            .filter(group -> groups.contains(group.number()))
            .flatMap(group -> group.replicas().stream())
            .map(replica -> map.node(replica.nodeId()))
            .distinct()
            .toList();
    return new Question(groups, StatusSnapshot.take(peers, members));
  }
}
