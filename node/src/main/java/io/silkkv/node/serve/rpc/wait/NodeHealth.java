package io.silkkv.node.serve.rpc.wait;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.node.platform.disk.DiskStatistics;
import io.silkkv.node.platform.disk.WatchedVolume;
import io.silkkv.router.Shard;
import io.silkkv.v1.HealthStatus;
import java.util.List;

/** What the request path asks and tells the node as a whole. Thread-safe; must not block. */
public interface NodeHealth {
  /** Why the node cannot serve, apart from a {@link #fault}; empty when it can. */
  List<String> problems();

  /** The first fault of the node, for operators; empty when there is none. */
  String fault();

  /**
   * Why writes that need space are refused in a shard now; empty when they are not. Cheap: it is
   * asked for every write.
   */
  String noSpace(Shard shard);

  /** What is known of the volume of this node's data. */
  DiskStatistics disk();

  /** The volumes of this node, if it has several. */
  default List<WatchedVolume> volumes() {
    return List.of();
  }

  /** How the node compares with its neighbours. */
  default HealthStatus verdict() {
    return HealthStatus.getDefaultInstance();
  }

  /** A read of a shard met damaged data. The node goes on serving what it can. */
  void corrupt(long shardId, CorruptionException cause);
}
