package io.silkkv.node.cluster.peer;

import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.net.admission.Foreground;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells {@link Foreground} whether a node that shares a group with this one has a foreground load.
 * It asks those nodes only while background calls come. A node that does not answer counts as idle.
 * Thread-safe.
 */
public final class ForegroundPolls {
  /** Between two calls of {@link #tick}. */
  public static final Duration PERIOD = Duration.ofMillis(500);

  private final String nodeId;
  private final ShardMapHolder maps;
  private final StatusSource peers;
  private final Foreground foreground;

  /** The last answer of each neighbour, so that a silent one does not hold up the others'. */
  private final Map<String, Boolean> active = new ConcurrentHashMap<>();

  public ForegroundPolls(
      String nodeId, ShardMapHolder maps, StatusSource peers, Foreground foreground) {
    this.nodeId = nodeId;
    this.maps = maps;
    this.peers = peers;
    this.foreground = foreground;
  }

  /** One round of questions. Does not wait. */
  public void tick() {
    ShardMap map = maps.map();
    List<String> neighbours = foreground.isWanted() ? neighbours(map) : List.of();
    active.keySet().retainAll(neighbours);
    tell();
    for (String neighbour : neighbours) {
      var _ = peers.status(map.node(neighbour)).thenAccept(status -> note(neighbour, status));
    }
  }

  private List<String> neighbours(ShardMap map) {
    return map.groups().stream()
        .filter(group -> group.number() != ShardMap.META_SHARD_ID)
        .map(group -> group.replicas().stream().map(ReplicaRef::nodeId).toList())
        .filter(nodeIds -> nodeIds.contains(nodeId))
        .flatMap(List::stream)
        .filter(other -> !other.equals(nodeId))
        .distinct()
        .toList();
  }

  private void note(String neighbour, Optional<NodeStatus> status) {
    active.put(neighbour, status.filter(Foreground::isActiveAt).isPresent());
    tell();
  }

  private void tell() {
    foreground.heard(active.containsValue(true));
  }
}
