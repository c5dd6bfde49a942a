package io.silkkv.router.placement;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * The planner's input: the statistics that the nodes have just reported.
 *
 * @param nanoTime when, on a monotonic clock
 * @param nodes those that answered, by id
 * @param groups those that have a leader, by number
 * @param shards the data shards that were measured, by id
 */
public record PlacementStatistics(
    long nanoTime,
    Map<String, NodeStatistics> nodes,
    Map<Long, GroupStatistics> groups,
    Map<Long, ShardStatistics> shards) {
  /** Copies the maps. */
  public PlacementStatistics {
    nodes = Map.copyOf(nodes);
    groups = Map.copyOf(groups);
    // Map.copyOf probes linearly, which is slow for long runs of consecutive ids.
    shards = Collections.unmodifiableMap(new HashMap<>(shards));
  }
}
