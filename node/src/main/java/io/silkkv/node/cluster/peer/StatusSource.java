package io.silkkv.node.cluster.peer;

import io.silkkv.router.NodeInfo;
import io.silkkv.v1.NodeStatus;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Tells how nodes are. */
@FunctionalInterface
public interface StatusSource {
  /**
   * State of a node and its groups, without the shards' details. Always completes; empty when the
   * node does not answer.
   */
  CompletableFuture<Optional<NodeStatus>> status(NodeInfo node);
}
