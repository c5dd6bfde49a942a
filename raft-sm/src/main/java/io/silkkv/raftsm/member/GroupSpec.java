package io.silkkv.raftsm.member;

import java.util.List;
import java.util.UUID;

/**
 * A Raft group of which this node has a replica.
 *
 * @param groupId the low 8 bytes are its number
 * @param peers the replicas that the group starts with; empty when this replica will be added to an
 *     existing group
 */
public record GroupSpec(UUID groupId, List<PeerSpec> peers) {
  public GroupSpec {
    peers = List.copyOf(peers);
  }

  public long number() {
    return groupId.getLeastSignificantBits();
  }
}
