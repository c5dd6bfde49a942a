package io.silkkv.router;

import io.silkkv.router.ReplicaRef.Role;
import java.util.ArrayList;
import java.util.List;

/**
 * A change of one shard's replicas. It waits in the map until the shard has a group to itself.
 *
 * @param shardId the shard
 * @param add the node that gets a replica; empty for none
 * @param remove the node that gives its replica up; empty for none
 */
record ReplicaChange(long shardId, String add, String remove) {
  /** Whether it still makes sense: the group's members may have changed while it waited. */
  boolean fits(Group group) {
    return group.replicaOn(add) == null
        && (remove.isEmpty() || group.replicaOn(remove) != null)
        && (!add.isEmpty() || group.replicas().size() > 1);
  }

  /** The replicas of a group that it {@link #fits}, with this change under way. */
  List<ReplicaRef> appliedTo(Group group, List<NodeInfo> nodes) {
    List<ReplicaRef> replicas = new ArrayList<>(group.replicas());
    replicas.replaceAll(
        r -> r.nodeId().equals(remove) ? new ReplicaRef(remove, r.peerId(), Role.LEAVING) : r);
    for (NodeInfo node : nodes) {
      if (node.nodeId().equals(add)) {
        replicas.add(new ReplicaRef(add, node.peerId(), Role.LEARNER));
      }
    }
    return replicas;
  }

  io.silkkv.v1.ReplicaChange toProto() {
    return io.silkkv.v1.ReplicaChange.newBuilder()
        .setShardId(shardId)
        .setAddNodeId(add)
        .setRemoveNodeId(remove)
        .build();
  }

  static ReplicaChange fromProto(io.silkkv.v1.ReplicaChange message) {
    return new ReplicaChange(
        message.getShardId(), message.getAddNodeId(), message.getRemoveNodeId());
  }
}
