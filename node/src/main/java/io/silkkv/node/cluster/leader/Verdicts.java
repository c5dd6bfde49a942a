package io.silkkv.node.cluster.leader;

import io.silkkv.raftsm.group.ApplyLag;
import io.silkkv.router.placement.LeaderRank;
import io.silkkv.v1.HealthStatus;
import io.silkkv.v1.NodeStatus;
import java.util.List;

/** Reads the verdict on a node's health from its status. */
public final class Verdicts {
  /** The reason of a node whose disk is slow. */
  public static final String DISK = "disk";

  public static final String NETWORK = "network";

  /** The reason of a node that refuses writes which other replicas would take. */
  public static final String WRITES = "writes";

  /** All values of {@code HealthStatus.slow}. */
  public static final List<String> REASONS = List.of("cpu", DISK, NETWORK, WRITES);

  private Verdicts() {}

  /** Whether a node with this verdict should lead nothing. */
  static boolean isUnfit(HealthStatus health) {
    return health.getOutlier() || !health.getSlow().isEmpty();
  }

  /** How well a node would lead, by its own report. */
  public static LeaderRank rank(NodeStatus node) {
    if (!node.getReady() || node.getDisk().getSlow() || isUnfit(node.getHealth())) {
      return LeaderRank.UNFIT;
    }
    if (node.getGroupsList().stream()
        .anyMatch(group -> ApplyLag.isFar(group.getApplyLagMillis()))) {
      return LeaderRank.LAGGING;
    }
    boolean strained = node.getOverloaded() || node.getHealth().getProbation();
    if (node.getUptimeMillis() < LeaderRank.COLD_TIME.toMillis()) {
      return strained ? LeaderRank.COLD_AND_STRAINED : LeaderRank.COLD;
    }
    return strained ? LeaderRank.STRAINED : LeaderRank.FIT;
  }

  /**
   * Whether its disk or CPU is slow, so that it should get no more work. A slow network does not
   * count: a node in a distant zone still needs replicas.
   */
  public static boolean isSlowMachine(NodeStatus node) {
    String reason = node.getHealth().getSlow();
    return !reason.isEmpty() && !reason.equals(NETWORK);
  }
}
