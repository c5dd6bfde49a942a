package io.silkkv.node.cluster.map;

import io.silkkv.raftsm.pulse.Liveness;
import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.raftsm.replica.Replica;
import java.util.Collection;
import java.util.function.Consumer;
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

  /** What the pulse says of a Raft peer. */
  default Liveness liveness(String peerId) {
    return Liveness.UNKNOWN;
  }

  /** A call waits for a peer, so the pulse watches it closely. */
  default void expect(String peerId) {}

  /** From now on this is told when the liveness of a peer changes; it must not wait. */
  default void onLiveness(Consumer<Liveness> listener) {}
}
