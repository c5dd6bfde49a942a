package io.silkkv.ops.admin;

import io.silkkv.ops.admin.AdminClient.StatusOrFailure;
import io.silkkv.router.Feature;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Says for which nodes a cluster waits before it raises its feature level. */
public final class LevelObstacle {
  private LevelObstacle() {}

  /**
   * Why something cannot be done at the cluster's feature level, and the remedy.
   *
   * @param what the subject of the sentence
   * @param nodes what each node of the map has just answered
   */
  public static String describe(
      String what, Feature feature, ShardMap map, Map<NodeInfo, StatusOrFailure> nodes) {
    List<String> waits = new ArrayList<>(silent(nodes));
    nodes.forEach(
        (node, answer) -> {
          NodeStatus status = answer.status();
          if (status != null && status.getSupportedFeatureLevel() < feature.level()) {
            waits.add("node " + node.nodeId() + ", which runs an older release; upgrade it");
          }
        });
    return what
        + " needs feature level "
        + feature.level()
        + ", but the cluster is at level "
        + map.featureLevel()
        + (waits.isEmpty()
            ? ". All nodes support more, so try again in a moment"
            : ". It waits for " + String.join(". It also waits for ", waits));
  }

  /** The nodes whose level is unknown, each with its remedy. */
  public static List<String> silent(Map<NodeInfo, StatusOrFailure> nodes) {
    return nodes.entrySet().stream()
        .filter(node -> node.getValue().status() == null)
        .map(
            node ->
                "node "
                    + node.getKey().nodeId()
                    + " at "
                    + node.getKey().address()
                    + ", which does not answer; start it, or start a new machine in its place with"
                    + " cluster.join=true")
        .toList();
  }
}
