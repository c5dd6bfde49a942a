package io.silkkv.node.cluster.incarnation;

import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Introduction;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Makes and describes what nodes tell each other about their clusters. */
final class Introductions {
  private Introductions() {}

  /** That of a node whose data directory has its identity. */
  static Introduction of(String nodeId, ShardMapHolder maps) {
    ShardMap map = maps.map();
    return Introduction.newBuilder()
        .setNodeId(nodeId)
        .putAllNodes(
            map.nodes().stream().collect(Collectors.toMap(NodeInfo::nodeId, NodeInfo::address)))
        .setClusterId(map.clusterId().toString())
        .setFoundingId(Objects.toString(maps.incarnationId(), ""))
        .build();
  }

  /** The nodes that it lists, and its cluster id if it has one. */
  static String describe(Introduction node) {
    return new TreeMap<>(node.getNodesMap())
            .entrySet().stream()
                .map(each -> each.getKey() + " at " + each.getValue())
                .collect(Collectors.joining(", ", "[", "]"))
        + (node.getClusterId().isEmpty() ? "" : " with cluster.id " + node.getClusterId());
  }
}
