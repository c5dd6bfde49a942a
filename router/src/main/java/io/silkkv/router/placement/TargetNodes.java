package io.silkkv.router.placement;

import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Replicated;
import io.silkkv.router.ShardMap;
import io.silkkv.router.placement.PlannerState.Condition;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Tracks which nodes are silent, and selects those that can take a replica. Not thread-safe. */
final class TargetNodes {
  /** A node that has missed a few rounds. */
  static final Duration GONE = Duration.ofSeconds(5);

  /** No move leaves less of a disk free: compaction needs space, and so do further writes. */
  private static final double RESERVE = 0.2;

  private final ShardMap map;
  private final PlacementStatistics statistics;
  private final ProjectedLayout layout;
  private final Map<String, Duration> silences = new TreeMap<>();

  TargetNodes(
      ShardMap map,
      PlacementStatistics statistics,
      ProjectedLayout layout,
      ConditionTracker watch) {
    this.map = map;
    this.statistics = statistics;
    this.layout = layout;
    for (NodeInfo node : map.nodes()) {
      if (!answers(node.nodeId())) {
        silences.put(node.nodeId(), watch.holds(Condition.Kind.SILENT, node.nodeId(), 0));
      }
    }
  }

  boolean answers(String nodeId) {
    return statistics.nodes().containsKey(nodeId);
  }

  /** Whether a node answers, and its statistics pass a test. */
  boolean reports(String nodeId, Predicate<NodeStatistics> what) {
    NodeStatistics node = statistics.nodes().get(nodeId);
    return node != null && what.test(node);
  }

  Set<String> reporting(Predicate<NodeStatistics> what) {
    Set<String> ids = new TreeSet<>();
    map.nodes().stream().map(NodeInfo::nodeId).filter(id -> reports(id, what)).forEach(ids::add);
    return ids;
  }

  boolean isSilentFor(String nodeId, Duration atLeast) {
    Duration silence = silences.get(nodeId);
    return silence != null && silence.compareTo(atLeast) >= 0;
  }

  Set<String> silentFor(Duration atLeast) {
    Set<String> ids = new TreeSet<>(silences.keySet());
    ids.removeIf(id -> !isSilentFor(id, atLeast));
    return ids;
  }

  String describeSilence(String nodeId) {
    return nodeId
        + " has been silent for "
        + QuantityText.time(silences.getOrDefault(nodeId, Duration.ZERO));
  }

  boolean drains(String nodeId) {
    return map.node(nodeId).draining();
  }

  String zone(String nodeId) {
    return map.node(nodeId).zone();
  }

  /** How many replicas, but for the one on {@code except}, are in the zone of a node. */
  int neighbours(Replicated what, String except, String nodeId) {
    int count = 0;
    for (ReplicaRef replica : what.replicas()) {
      if (replica.role() != ReplicaRef.Role.LEAVING
          && !replica.nodeId().equals(except)
          && zone(replica.nodeId()).equals(zone(nodeId))) {
        count++;
      }
    }
    return count;
  }

  /** Whether the replicas are at least as far apart after a move as before. */
  boolean keepsZones(Replicated what, String from, String to) {
    return neighbours(what, from, to) <= neighbours(what, from, from);
  }

  boolean canTake(String nodeId, long bytes) {
    return isOpen(nodeId) && freePart(nodeId, bytes) >= RESERVE;
  }

  private boolean isOpen(String nodeId) {
    return !drains(nodeId) && reports(nodeId, node -> !node.full());
  }

  /** Whether a node has used half of the reserve, and should give replicas away. */
  boolean isLowOnSpace(String nodeId) {
    return reports(nodeId, node -> node.full() || freePart(nodeId, 0) < RESERVE / 2);
  }

  /** The part of what the node can hold that is free once its copies and more bytes are there. */
  private double freePart(String nodeId, long more) {
    NodeStatistics node = statistics.nodes().get(nodeId);
    double free = (double) (node == null ? 0 : node.freeBytes()) - layout.bytesTo(nodeId);
    return (free - more) / Math.max(1, free + layout.of(nodeId).bytes());
  }

  /** The nodes that have free space for a replica, in the order of the map. */
  List<String> candidates(Replicated what, long bytes) {
    return open(what).stream().filter(id -> canTake(id, bytes)).toList();
  }

  /** As {@link #candidates}, with those that would use their reserve. */
  List<String> open(Replicated what) {
    return map.nodes().stream()
        .map(NodeInfo::nodeId)
        .filter(id -> what.replicaOn(id) == null && isOpen(id))
        .toList();
  }

  /** The candidates whose zones have fewest of the replicas that stay, the emptiest first. */
  List<String> best(List<String> all, Replicated what, String from) {
    int fewest = all.stream().mapToInt(id -> neighbours(what, from, id)).min().orElse(0);
    return all.stream()
        .filter(id -> neighbours(what, from, id) == fewest)
        .sorted(emptiestFirst())
        .toList();
  }

  Comparator<String> emptiestFirst() {
    return Comparator.<String>comparingLong(id -> layout.of(id).bytes())
        .thenComparingInt(id -> layout.of(id).shards());
  }
}
