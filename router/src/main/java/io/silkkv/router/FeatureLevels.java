package io.silkkv.router;

import io.silkkv.v1.NodeStatus;
import java.util.Map;

/** The rules that keep a cluster's {@link Feature} level at what all its nodes support. */
public final class FeatureLevels {
  private FeatureLevels() {}

  /**
   * Raises the level to the lowest that the nodes support.
   *
   * @param statuses what nodes said a moment ago, by node id
   * @return the same map when that is no higher, or when a node of the map did not answer
   */
  public static ShardMap raised(ShardMap map, Map<String, NodeStatus> statuses) {
    // A split must end the way it began: below SHARED_GROUPS it makes a group.
    boolean splitting = map.shards().stream().anyMatch(shard -> shard.split() != null);
    int lowest = splitting ? Feature.SHARED_GROUPS.level() - 1 : Feature.SUPPORTED_LEVEL;
    for (NodeInfo node : map.nodes()) {
      NodeStatus status = statuses.get(node.nodeId());
      if (status == null || !status.getPeerId().equals(node.peerId())) {
        return map;
      }
      lowest = Math.min(lowest, status.getSupportedFeatureLevel());
    }
    return map.withFeatureLevel(lowest);
  }

  /**
   * Checks that a node may be a member.
   *
   * @throws IllegalArgumentException when it could not read what the cluster writes
   */
  public static void checkJoin(ShardMap map, String nodeId, int supportedLevel) {
    if (supportedLevel < map.featureLevel()) {
      throw new IllegalArgumentException(
          "node "
              + nodeId
              + " supports feature level "
              + supportedLevel
              + " but the cluster uses level "
              + map.featureLevel()
              + "; run the same SilkKV release on it as on the other nodes");
    }
  }
}
