package io.silkkv.router;

import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.ReplicaStatus;

/**
 * Reads the status of a node whose release has one shard per Raft group. Such a node reports no
 * groups: each of its replicas is one, with the number of its shard.
 */
public final class SoloGroups {
  private SoloGroups() {}

  /** The status with its groups; the same one when it has them already. */
  public static NodeStatus fillIn(NodeStatus status) {
    if (status.getGroupsCount() > 0) {
      return status;
    }
    NodeStatus.Builder filled = status.toBuilder().clearReplicas();
    for (ReplicaStatus replica : status.getReplicasList()) {
      filled.addGroups(group(replica));
      filled.addReplicas(
          replica.toBuilder()
              .setGroup(replica.getShardId())
              .setShardAppliedIndex(replica.getAppliedIndex())
              .setShardFlushedIndex(replica.getFlushedIndex()));
    }
    return filled.build();
  }

  private static GroupStatus group(ReplicaStatus replica) {
    GroupStatus.Builder group =
        GroupStatus.newBuilder()
            .setNumber(replica.getShardId())
            .setRole(replica.getRole())
            .setTerm(replica.getTerm())
            .setLeaderNodeId(replica.getLeaderNodeId())
            .setLeaderReady(replica.getLeaderReady())
            .setCommittedIndex(replica.getCommittedIndex())
            .setAppliedIndex(replica.getAppliedIndex())
            .setFlushedIndex(replica.getFlushedIndex())
            .setLogStartIndex(replica.getLogStartIndex())
            .addAllVoters(replica.getVotersList())
            .setVotersSettled(replica.getVotersSettled())
            .setHaltedAtMapVersion(replica.getHaltedAtMapVersion())
            .addShards(replica.getShardId());
    if (replica.getRepair().getDamage().isEmpty()) {
      group.setWhole(true).addHeld(replica.getShardId());
    }
    return group.build();
  }
}
