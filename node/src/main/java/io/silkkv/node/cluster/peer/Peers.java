package io.silkkv.node.cluster.peer;

import io.silkkv.router.NodeInfo;
import java.util.concurrent.CompletableFuture;

/** What nodes ask each other; the border to the network. Futures always complete. */
public interface Peers extends StatusSource {
  /**
   * Asks a node to transfer the leadership of a shard's group to another; completes with whether it
   * did.
   */
  CompletableFuture<Boolean> transferLeadership(NodeInfo from, long shardId, String toNodeId);

  /** Tells a node that there is a newer map. */
  void hint(NodeInfo node);

  /**
   * Asks a node to take note of one that started; completes with whether it did. Fails with {@link
   * IllegalArgumentException} when the cluster refuses it.
   */
  CompletableFuture<Boolean> join(NodeInfo asked, NodeInfo joining);
}
