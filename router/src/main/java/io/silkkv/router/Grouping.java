package io.silkkv.router;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The Raft groups of a shard map, and the operations on them. Where a map lists none, they follow
 * from its shards. Immutable.
 *
 * @param groups by number
 * @param highestId the highest number that a shard or a group was ever given
 * @param handovers oldest first
 * @param merges oldest first
 * @param replicaChanges those that wait for a group, oldest first
 * @param pinned shards that an operator has put into their group
 * @param holds what else an operator has placed; stored beside the rest
 */
record Grouping(
    List<Group> groups,
    long highestId,
    List<Handover> handovers,
    List<Merge> merges,
    List<ReplicaChange> replicaChanges,
    Set<Long> pinned,
    ManualPlacements holds) {
  static final Grouping NONE =
      new Grouping(List.of(), 0, List.of(), List.of(), List.of(), Set.of(), ManualPlacements.NONE);

  Grouping {
    groups = List.copyOf(groups);
    handovers = List.copyOf(handovers);
    merges = List.copyOf(merges);
    replicaChanges = List.copyOf(replicaChanges);
    pinned = Set.copyOf(pinned);
  }

  /** Adds the groups and ids that only the shards name. */
  Grouping covering(Collection<Shard> shards) {
    Map<Long, Group> all = new TreeMap<>();
    groups.forEach(group -> all.put(group.number(), group));
    long highest = highestId;
    for (Shard shard : shards) {
      all.computeIfAbsent(shard.groupNumber(), number -> Group.of(shard));
      Shard.Split split = shard.split();
      highest =
          Math.max(highest, Math.max(shard.shardId(), split == null ? 0 : split.newShardId()));
    }
    return new Grouping(
        List.copyOf(all.values()), highest, handovers, merges, replicaChanges, pinned, holds);
  }

  Grouping withHolds(ManualPlacements others) {
    return new Grouping(groups, highestId, handovers, merges, replicaChanges, pinned, others);
  }

  Grouping withGroups(Collection<Group> others) {
    return new Grouping(
        List.copyOf(others), highestId, handovers, merges, replicaChanges, pinned, holds);
  }

  io.silkkv.v1.Grouping toProto() {
    return io.silkkv.v1.Grouping.newBuilder()
        .addAllGroups(groups.stream().map(Group::toProto).toList())
        .setHighestId(highestId)
        .addAllHandovers(handovers.stream().map(Handover::toProto).toList())
        .addAllMerges(merges.stream().map(Merge::toProto).toList())
        .addAllReplicaChanges(replicaChanges.stream().map(ReplicaChange::toProto).toList())
        .addAllPinnedShardIds(new TreeSet<>(pinned))
        .build();
  }

  static Grouping fromProto(io.silkkv.v1.Grouping message, ManualPlacements holds) {
    return new Grouping(
        message.getGroupsList().stream().map(Group::fromProto).toList(),
        message.getHighestId(),
        message.getHandoversList().stream().map(Handover::fromProto).toList(),
        message.getMergesList().stream().map(Merge::fromProto).toList(),
        message.getReplicaChangesList().stream().map(ReplicaChange::fromProto).toList(),
        Set.copyOf(message.getPinnedShardIdsList()),
        holds);
  }
}
