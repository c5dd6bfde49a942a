package io.silkkv.router;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * How many data groups a cluster should have. Each further group divides the writes that share a
 * log entry and an fsync, so there are only as many as it takes to use all nodes and their CPUs.
 */
public final class GroupCount {
  /** About what the leader of one group can keep busy. */
  private static final int PROCESSORS_PER_LEADER = 4;

  /** The automatic number leaves a margin for the groups that moves need. */
  private static final int MAX = ShardMap.MAX_GROUPS / 2;

  private GroupCount() {}

  /**
   * The wanted number, from 1 to {@link ShardMap#MAX_GROUPS}.
   *
   * @param configured overrides the hardware; 0 for none
   * @param processors of a node; nodes whose addresses name the same host share them
   */
  public static int wanted(
      int configured, List<NodeInfo> nodes, ToIntFunction<NodeInfo> processors) {
    if (configured > 0) {
      return Math.min(configured, ShardMap.MAX_GROUPS);
    }
    Map<String, Integer> sharing = new HashMap<>();
    nodes.forEach(node -> sharing.merge(host(node), 1, Integer::sum));
    int leaders = 0;
    for (NodeInfo node : nodes) {
      leaders +=
          processors.applyAsInt(node) / sharing.getOrDefault(host(node), 1) / PROCESSORS_PER_LEADER;
    }
    int toUseAllNodes = (nodes.size() - 1) / ShardMap.REPLICAS + 1;
    return Math.min(MAX, Math.max(leaders, toUseAllNodes));
  }

  private static String host(NodeInfo node) {
    String address = node.address();
    return address.startsWith("127.")
        ? "localhost"
        : address.substring(0, Math.max(0, address.lastIndexOf(':')));
  }
}
