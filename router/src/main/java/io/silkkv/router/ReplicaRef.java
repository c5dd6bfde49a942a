package io.silkkv.router;

import io.silkkv.v1.Replica;
import java.util.Locale;

/**
 * Where a copy of a shard lives.
 *
 * @param nodeId the node that holds it
 * @param peerId its Raft peer id, which belongs to the contents of the node's data directory
 * @param role its part in the group, or what it is about to become
 * @param withdrawn whether its adding or removal is being withdrawn
 */
public record ReplicaRef(String nodeId, String peerId, Role role, boolean withdrawn) {
  /** Part of a replica in its group. */
  public enum Role {
    VOTER,
    /** Is being added: no vote until it has caught up. */
    LEARNER,
    /** A voter that is being removed. */
    LEAVING
  }

  /** A replica whose role is not withdrawn. */
  public ReplicaRef(String nodeId, String peerId, Role role) {
    this(nodeId, peerId, role, false);
  }

  /** A voter. */
  public ReplicaRef(String nodeId, String peerId) {
    this(nodeId, peerId, Role.VOTER);
  }

  /** Checks that both names are there. */
  public ReplicaRef {
    if (nodeId.isEmpty() || peerId.isEmpty()) {
      throw new IllegalArgumentException(
          "a replica needs a node id and a peer id but has '" + nodeId + "' and '" + peerId + "'");
    }
  }

  /** As operators read it: {@code n1} for a voter, else like {@code n4 (learner)}. */
  public String describe() {
    return role == Role.VOTER
        ? nodeId
        : nodeId + " (" + role.name().toLowerCase(Locale.ROOT) + (withdrawn ? ", cancelled)" : ")");
  }

  /** Converts it to protobuf. */
  public Replica toProto() {
    Replica.Role wire =
        switch (role) {
          case VOTER -> Replica.Role.VOTER;
          case LEARNER -> Replica.Role.LEARNER;
          case LEAVING -> Replica.Role.LEAVING;
        };
    return Replica.newBuilder()
        .setNodeId(nodeId)
        .setPeerId(peerId)
        .setRole(wire)
        .setWithdrawn(withdrawn)
        .build();
  }

  /** Converts it from protobuf. */
  public static ReplicaRef fromProto(Replica replica) {
    Role role =
        switch (replica.getRole()) {
          case VOTER -> Role.VOTER;
          case LEARNER -> Role.LEARNER;
          case LEAVING -> Role.LEAVING;
          case UNRECOGNIZED ->
              throw new IllegalArgumentException(
                  "the replica on " + replica.getNodeId() + " has a role of a newer release");
        };
    return new ReplicaRef(replica.getNodeId(), replica.getPeerId(), role, replica.getWithdrawn());
  }
}
