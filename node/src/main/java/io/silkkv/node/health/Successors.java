package io.silkkv.node.health;

import io.silkkv.v1.NodeStatus;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Which node should get a lead that has to move. */
public final class Successors {
  /** For this long after its start, a node's compiler and caches leave it little capacity. */
  private static final long COLD_MILLIS = Duration.ofMinutes(1).toMillis();

  private static final Comparator<NodeStatus> BEST_FIRST =
      Comparator.comparing((NodeStatus node) -> !isFit(node))
          .thenComparing(Successors::isCold)
          .thenComparing(node -> node.getHealth().getProbation())
          .thenComparingLong(node -> -Math.min(COLD_MILLIS, node.getUptimeMillis()));

  private Successors() {}

  /** Whether a node has just started. Nodes of every release tell their uptime. */
  public static boolean isCold(NodeStatus node) {
    return node.getUptimeMillis() < COLD_MILLIS;
  }

  /** Whether a node would keep a lead. */
  static boolean isFit(NodeStatus node) {
    return node.getReady() && !node.getDisk().getSlow() && !Verdicts.isUnfit(node.getHealth());
  }

  /**
   * Sorts peers: fit before unfit, warm before cold, and otherwise as given.
   *
   * @param statuses of the nodes that have answered; the others count as unfit
   */
  public static List<String> bestFirst(List<String> peerIds, Collection<NodeStatus> statuses) {
    Map<String, NodeStatus> byPeer = new HashMap<>();
    statuses.forEach(status -> byPeer.put(status.getPeerId(), status));
    return peerIds.stream()
        .sorted(
            Comparator.comparing(
                peerId -> byPeer.getOrDefault(peerId, NodeStatus.getDefaultInstance()), BEST_FIRST))
        .toList();
  }
}
