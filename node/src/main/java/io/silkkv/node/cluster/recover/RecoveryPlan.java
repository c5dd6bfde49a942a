package io.silkkv.node.cluster.recover;

import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Survivor;
import java.util.List;
import java.util.Map;

/**
 * The cluster that a recovery makes. It follows from the survivors' reports alone, so each machine
 * finds the same.
 *
 * @param id a hash of the reports
 * @param survivors by node id
 * @param before the newest map that they have
 * @param after each shard has one replica, and nothing is pending
 * @param sources by shard id in {@code after}; a shard without one begins empty
 * @param sequence the highest that has survived
 */
public record RecoveryPlan(
    String id,
    List<Survivor> survivors,
    ShardMap before,
    ShardMap after,
    Map<Long, SurvivingCopy> sources,
    long sequence) {
  /** The members of which nothing is used. */
  public List<NodeInfo> lostNodes() {
    return before.nodes().stream().filter(node -> after.findNode(node.nodeId()) == null).toList();
  }
}
