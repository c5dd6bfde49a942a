package io.silkkv.node.cluster.map;

import io.silkkv.raftsm.pulse.Liveness;
import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Which node leads the group of a shard, as far as this node knows. A local member knows best; for
 * groups without one, what other nodes said in their errors is kept, and without any hint the first
 * replica is asked: it forwards or names the leader. A wrong hint costs one hop. Thread-safe.
 */
public final class LeaderHints {
  private final String nodeId;
  private final ReplicaDirectory replicas;

  /** By group number. */
  private final Map<Long, String> learned = new ConcurrentHashMap<>();

  /**
   * @param nodeId this node, which is never a guess
   */
  public LeaderHints(String nodeId, ReplicaDirectory replicas) {
    this.nodeId = nodeId;
    this.replicas = replicas;
  }

  /** The node to send a call to; null when the local replica knows of no leader. */
  public @Nullable String leaderOf(Shard shard) {
    // In a handover, the replica knows its group before the map does.
    Replica local = replicas.replica(shard.shardId());
    if (local != null) {
      String peerId = local.leaderPeerId();
      return peerId == null ? null : nodeOf(shard, peerId);
    }
    LocalGroup group = replicas.group(shard.groupNumber());
    String leader = group == null ? null : group.leaderPeerId();
    if (leader != null) {
      return nodeOf(shard, leader);
    }
    String hint = learned.get(shard.groupNumber());
    return hint != null && shard.replicaOn(hint) != null ? hint : other(shard, 0);
  }

  /** Whether this node has a replica of the shard, and so need not guess. */
  public boolean knows(Shard shard) {
    return replicas.replica(shard.shardId()) != null;
  }

  /** Whether the pulse of a shard's node is late or lost, so that a call to it might be lost. */
  public boolean isOverdue(Shard shard, String otherNodeId) {
    ReplicaRef replica = shard.replicaOn(otherNodeId);
    Liveness liveness = replica == null ? Liveness.UNKNOWN : replicas.liveness(replica.peerId());
    return liveness == Liveness.LATE || liveness == Liveness.SUSPECT;
  }

  /** Whether a node's pulse is lost. */
  public boolean isSuspected(NodeInfo node) {
    return replicas.liveness(node.peerId()) == Liveness.SUSPECT;
  }

  /** See {@link ReplicaDirectory#expect}. */
  public void expect(Shard shard, String otherNodeId) {
    ReplicaRef replica = shard.replicaOn(otherNodeId);
    if (replica != null) {
      replicas.expect(replica.peerId());
    }
  }

  /** See {@link ReplicaDirectory#onLiveness}. */
  public void onLiveness(Consumer<Liveness> listener) {
    replicas.onLiveness(listener);
  }

  /** See {@link LocalGroup#hasJustFailedToReplicate}. */
  public boolean hasJustFailedToReplicate(Shard shard) {
    LocalGroup group = replicas.group(shard.groupNumber());
    return group != null && group.hasJustFailedToReplicate();
  }

  /** Another node said who leads. */
  public void learn(long group, String nodeId) {
    learned.put(group, nodeId);
  }

  /** Forgets the groups that have left the map. */
  public void retain(ShardMap map) {
    learned.keySet().removeIf(group -> map.group(group) == null);
  }

  /** The node that was asked could not serve the shard: ask the next replica from now on. */
  public void passOver(Shard shard, String asked) {
    List<ReplicaRef> all = shard.replicas();
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).nodeId().equals(asked)) {
        String next = other(shard, i + 1);
        if (next != null) {
          learned.put(shard.groupNumber(), next);
        }
      }
    }
  }

  /** The first replica from {@code from} on, going round, that is on another node. */
  private @Nullable String other(Shard shard, int from) {
    List<ReplicaRef> all = shard.replicas();
    for (int i = 0; i < all.size(); i++) {
      String candidate = all.get((from + i) % all.size()).nodeId();
      if (!candidate.equals(nodeId)) {
        return candidate;
      }
    }
    return null;
  }

  private static @Nullable String nodeOf(Shard shard, String peerId) {
    for (ReplicaRef replica : shard.replicas()) {
      if (replica.peerId().equals(peerId)) {
        return replica.nodeId();
      }
    }
    return null;
  }
}
