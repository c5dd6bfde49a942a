package io.silkkv.router.placement;

import io.silkkv.router.ShardMap;
import java.time.Duration;

/**
 * The planner's thresholds. What clients need too is in the map's {@link io.silkkv.router.Policy}.
 *
 * @param automatic false leaves only drains, regrouping and leaders
 * @param splitBytes a larger shard is split
 * @param splitLoad a shard with more calls per second is split; 0 for never
 * @param deadAfter how long a node is silent, or a replica broken, before it is replaced
 * @param window how long a new coordinator observes before it balances, a shard is hot before it is
 *     split, and the target of a move is silent before that is withdrawn
 * @param rest a shard's cooldown after a move
 * @param mergeAfter how long neighbours are small and cold before they are merged
 * @param leaderStableTime how long leaders have stayed where they are before one is moved for
 *     balance
 * @param groups the wanted number of data groups; 0 to follow the hardware
 * @param maxShards what the map can hold; {@link ShardMap#MAX_SHARDS} for one that is stored
 */
public record PlacementSettings(
    boolean automatic,
    long splitBytes,
    double splitLoad,
    Duration deadAfter,
    Duration window,
    Duration rest,
    Duration mergeAfter,
    Duration leaderStableTime,
    int groups,
    int maxShards) {

  /** What a cluster uses unless it is told otherwise. */
  public static final PlacementSettings DEFAULT =
      new PlacementSettings(
          true,
          512L << 20,
          2_500,
          Duration.ofMinutes(10),
          Duration.ofMinutes(1),
          Duration.ofMinutes(10),
          Duration.ofHours(1),
          Duration.ofSeconds(10),
          0,
          ShardMap.MAX_SHARDS);

  /** Checks the sizes. */
  public PlacementSettings {
    if (splitBytes < 1 || splitLoad < 0 || maxShards < 1) {
      throw new IllegalArgumentException(
          "the split size and the number of shards must be positive and the split load not"
              + " negative, but they are "
              + splitBytes
              + ", "
              + maxShards
              + " and "
              + splitLoad);
    }
  }

  /** The load that "hot" and "cold" are measured against, also where load splits nothing. */
  double highLoad() {
    return splitLoad > 0 ? splitLoad : DEFAULT.splitLoad;
  }
}
