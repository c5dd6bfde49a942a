package io.silkkv.router;

import io.silkkv.v1.NodeStatus;
import java.util.List;
import java.util.Map;

/**
 * The number in a shard map that bounds the formats which its cluster stores.
 *
 * <p>A new cluster starts at the {@link #CURRENT} level. An upgraded one gets there {@linkplain
 * #agreed once all its nodes support it}, and until then stores nothing that the release before
 * this one cannot read. No node serves calls or changes replicas below the level of that release,
 * {@link #PREVIOUS}: an older map is {@link #raised} to it in one write. All other stored data
 * stays as it is, because each format keeps its decoder.
 */
public final class FeatureLevel {
  /** The level that this build writes, and the highest that it reads. */
  public static final int CURRENT = 10;

  /** The level of the release before this one, whose nodes may run beside this build's. */
  public static final int PREVIOUS = 9;

  /** Below this level, a split gave the new shard a Raft group of its own. */
  private static final int SHARED_GROUPS = 2;

  private FeatureLevel() {}

  /** Only the logs tell whether the keys have left the old shard, and a recovery reads them. */
  public static final class PendingSplitException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private PendingSplitException(long shardId) {
      super(
          "release 0.1.0 was stopped while it split shard "
              + shardId
              + ". Stop all nodes, and run 'silkkv recover' with all of them as survivors, which"
              + " loses no write; see docs/operate/upgrade.md#with-all-nodes-stopped");
    }
  }

  /**
   * Whether all nodes know the formats that this release brings. Before that, some may still run
   * the release before this one.
   */
  public static boolean isCurrent(ShardMap map) {
    return map.featureLevel() >= CURRENT;
  }

  /** Whether the logs beside this map may have splits that give a shard a group of its own. */
  public static boolean splitsIntoGroups(ShardMap map) {
    return map.featureLevel() < SHARED_GROUPS;
  }

  /**
   * The next version of a map, at the {@link #PREVIOUS} level; the same map if it is not below
   * that.
   *
   * @throws PendingSplitException when a split into a new group is pending
   */
  public static ShardMap raised(ShardMap map) {
    if (map.featureLevel() >= PREVIOUS) {
      return map;
    }
    if (splitsIntoGroups(map) && !map.splitting().isEmpty()) {
      throw new PendingSplitException(map.splitting().get(0).shardId());
    }
    return map.withFeatureLevel(PREVIOUS);
  }

  /**
   * The next version of a map, at the current level; the same map while a node is {@link #awaited}.
   *
   * @param statuses what nodes said a moment ago, by node id
   */
  public static ShardMap agreed(ShardMap map, Map<String, NodeStatus> statuses) {
    return isCurrent(map) || !awaited(map, statuses).isEmpty()
        ? map
        : map.withFeatureLevel(CURRENT);
  }

  /** The nodes that have not said that they support the current level. */
  public static List<String> awaited(ShardMap map, Map<String, NodeStatus> statuses) {
    NodeStatus silent = NodeStatus.getDefaultInstance();
    return map.nodes().stream()
        .map(NodeInfo::nodeId)
        .filter(node -> statuses.getOrDefault(node, silent).getSupportedFeatureLevel() < CURRENT)
        .toList();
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
