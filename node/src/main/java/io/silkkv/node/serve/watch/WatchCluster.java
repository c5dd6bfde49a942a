package io.silkkv.node.serve.watch;

import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.HistoryPage;
import io.silkkv.v1.KeepHistoryResponse;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The nodes, this one included, as watches need them. Futures complete on the watch thread. */
interface WatchCluster {
  /** The id of this node. */
  String self();

  ShardMap map();

  /** False while {@link #map} is only derived from the configuration, as on an empty disk. */
  boolean hasMap();

  /** Reads the map again soon. */
  void refreshMap();

  /** Whether a node's pulse is lost. */
  default boolean isSuspected(String nodeId) {
    return false;
  }

  /** Fails when the node does not answer in time. */
  CompletableFuture<HistoryPage> read(String nodeId, long shardId, long after);

  /**
   * Asks the shard's leader to have its changes recorded; fails when none does so in time.
   *
   * @param opening keys whose acknowledged transactions the answer must cover; null for a renewal
   */
  CompletableFuture<KeepHistoryResponse> keep(Shard shard, @Nullable WatchedKeys opening);
}
