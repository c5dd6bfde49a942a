package io.silkkv.router;

/**
 * The number in a shard map that bounds the formats which its cluster stores.
 *
 * <p>Invariant: a node serves calls and changes replicas only by a map of the {@link #CURRENT}
 * level. So no feature asks for the level. A new cluster starts there, and the map of an older
 * release is {@link #raised} in one write. All other stored data stays as it is, because each
 * format keeps its decoder.
 */
public final class FeatureLevel {
  /** The level that this build writes, and the highest that it reads. */
  public static final int CURRENT = 9;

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
              + " loses no write; see docs/upgrade.md#with-all-nodes-stopped");
    }
  }

  /**
   * Whether all nodes know range conditions, range locks, views, and the formats that these bring.
   * Before that, some may still run the release before this one.
   */
  public static boolean isCurrent(ShardMap map) {
    return map.featureLevel() >= CURRENT;
  }

  /** Whether the logs beside this map may have splits that give a shard a group of its own. */
  public static boolean splitsIntoGroups(ShardMap map) {
    return map.featureLevel() < SHARED_GROUPS;
  }

  /**
   * The next version of a map, at the current level; the same map if it is not below that.
   *
   * @throws PendingSplitException when a split into a new group is pending
   */
  public static ShardMap raised(ShardMap map) {
    if (map.featureLevel() >= CURRENT) {
      return map;
    }
    if (splitsIntoGroups(map) && !map.splitting().isEmpty()) {
      throw new PendingSplitException(map.splitting().get(0).shardId());
    }
    return map.withFeatureLevel(CURRENT);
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
