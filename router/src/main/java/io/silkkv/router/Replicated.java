package io.silkkv.router;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A group or a shard, seen as its list of replicas. */
public sealed interface Replicated permits Group, Shard {
  /** At least one. */
  List<ReplicaRef> replicas();

  /** The replica on a node; null when it has none there. */
  default @Nullable ReplicaRef replicaOn(String nodeId) {
    ReplicaRef leaving = null;
    for (ReplicaRef replica : replicas()) {
      if (replica.nodeId().equals(nodeId)) {
        if (replica.role() != ReplicaRef.Role.LEAVING) {
          return replica;
        }
        leaving = replica;
      }
    }
    return leaving;
  }

  /** The replica of a Raft peer; null when it has none. */
  default @Nullable ReplicaRef replicaOf(String peerId) {
    for (ReplicaRef replica : replicas()) {
      if (replica.peerId().equals(peerId)) {
        return replica;
      }
    }
    return null;
  }

  /** The replicas that are to be the voters: all but those that leave. */
  default List<ReplicaRef> staying() {
    return replicas().stream().filter(r -> r.role() != ReplicaRef.Role.LEAVING).toList();
  }

  /** Whether a change of the replicas is under way. */
  default boolean changing() {
    return replicas().stream().anyMatch(r -> r.role() != ReplicaRef.Role.VOTER);
  }

  /** Whether a change of the replicas is being withdrawn. */
  default boolean withdrawing() {
    return replicas().stream().anyMatch(ReplicaRef::withdrawn);
  }

  /** The replicas that are being added, oldest first. */
  default List<ReplicaRef> learners() {
    return replicas().stream().filter(r -> r.role() == ReplicaRef.Role.LEARNER).toList();
  }

  /** Peer ids that are to be the voters. */
  default Set<String> wanted() {
    return staying().stream().map(ReplicaRef::peerId).collect(Collectors.toSet());
  }
}
