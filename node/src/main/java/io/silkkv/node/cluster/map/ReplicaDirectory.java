package io.silkkv.node.cluster.map;

import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.raftsm.replica.Replica;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** The replicas that live on this node. Thread-safe. */
public interface ReplicaDirectory {
  /** The replica of a shard; null when this node has none. */
  @Nullable Replica replica(long shardId);

  /** All replicas, in the order of their shard ids. */
  Collection<Replica> replicas();

  /** The replicas that keep something of transactions now, in any order. */
  default Collection<Replica> withIntents() {
    return replicas().stream().filter(replica -> !replica.intents().isEmpty()).toList();
  }

  /** This node's member of a group; null when it has none. */
  @Nullable LocalGroup group(long number);

  /** All groups, in the order of their numbers. */
  Collection<LocalGroup> groups();
}
