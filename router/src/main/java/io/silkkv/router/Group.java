package io.silkkv.router;

import java.util.List;

/**
 * A Raft group: one log and one leader for any number of shards. Immutable.
 *
 * @param number from the same sequence as shard ids; never reused
 * @param replicas the members, and those that are being added
 * @param termBase added to its Raft term for clients, so that the term that they see for a shard
 *     also grows across handovers
 * @param releasedIndex a replica that has applied the log up to here knows of every finished
 *     handover out of this group
 */
public record Group(long number, List<ReplicaRef> replicas, long termBase, long releasedIndex)
    implements Replicated {

  /** Copies the list. */
  public Group {
    replicas = List.copyOf(replicas);
    if (replicas.isEmpty()) {
      throw new IllegalArgumentException("group " + number + " has no replica");
    }
  }

  /** The group of a shard in a map that does not list it. */
  static Group of(Shard shard) {
    return new Group(shard.groupNumber(), shard.replicas(), 0, 0);
  }

  Group withReplicas(List<ReplicaRef> others) {
    return new Group(number, others, termBase, releasedIndex);
  }

  Group withTermsAbove(long term) {
    return new Group(number, replicas, Math.max(termBase, term), releasedIndex);
  }

  Group releasedUpTo(long index) {
    return new Group(number, replicas, termBase, Math.max(releasedIndex, index));
  }

  io.silkkv.v1.Group toProto() {
    return io.silkkv.v1.Group.newBuilder()
        .setNumber(number)
        .addAllReplicas(replicas.stream().map(ReplicaRef::toProto).toList())
        .setTermBase(termBase)
        .setReleasedIndex(releasedIndex)
        .build();
  }

  static Group fromProto(io.silkkv.v1.Group message) {
    return new Group(
        message.getNumber(),
        message.getReplicasList().stream().map(ReplicaRef::fromProto).toList(),
        message.getTermBase(),
        message.getReleasedIndex());
  }
}
