package io.silkkv.node.cluster.incarnation;

import io.silkkv.node.cluster.peer.PeerClient;
import io.silkkv.router.NodeInfo;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.NodeStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The incarnation ids and statuses that the other nodes have reported to one without a shard map.
 */
record IncarnationSurvey(List<Answer> answers) {
  /**
   * @param incarnationId null if the node is silent, or has no shard map either
   * @param status null if the node has not told it
   */
  record Answer(String nodeId, @Nullable UUID incarnationId, @Nullable NodeStatus status) {}

  /** Always completes. */
  static CompletableFuture<IncarnationSurvey> take(PeerClient peers, List<NodeInfo> nodes) {
    var asked = nodes.stream().map(node -> ask(peers, node)).toList();
    return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            all -> new IncarnationSurvey(asked.stream().map(CompletableFuture::join).toList()));
  }

  private static CompletableFuture<Answer> ask(PeerClient peers, NodeInfo node) {
    return peers
        .incarnationId(node.nodeId())
        .thenCombine(
            peers.status(node),
            (id, status) -> new Answer(node.nodeId(), id.orElse(null), status.orElse(null)));
  }

  /** The node ids of each incarnation that has at least as many nodes as any other. */
  Map<UUID, Set<String>> largestIncarnations() {
    Map<UUID, Set<String>> incarnations = new TreeMap<>();
    for (Answer answer : answers) {
      UUID id = answer.incarnationId();
      if (id != null) {
        incarnations.computeIfAbsent(id, key -> new TreeSet<>()).add(answer.nodeId());
      }
    }
    int most =
        incarnations.values().stream().map(Set::size).max(Comparator.naturalOrder()).orElse(0);
    incarnations.values().removeIf(nodes -> nodes.size() < most);
    return incarnations;
  }

  /** Whether a node has told its status. */
  boolean knows(String nodeId) {
    return answers.stream().anyMatch(each -> each.nodeId().equals(nodeId) && each.status() != null);
  }

  /**
   * The groups in which one of some nodes has seen an election begin, which takes a majority. Their
   * commit index would not do: a node that has just started does not know it.
   */
  Set<Long> startedGroups(Predicate<String> nodeIds) {
    return answers.stream()
        .filter(answer -> nodeIds.test(answer.nodeId()))
        .flatMap(answer -> Stream.ofNullable(answer.status()))
        .flatMap(status -> status.getGroupsList().stream())
        .filter(group -> group.getTerm() > 0)
        .map(GroupStatus::getNumber)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
