package io.silkkv.router;

import java.util.List;

/**
 * Preconditions that changes of the map share. Each throws {@link IllegalArgumentException} with
 * what is wrong and what would be right.
 */
final class Require {
  private Require() {}

  static Shard shard(ShardMap map, long shardId) {
    Shard shard = map.byId(shardId);
    if (shard == null) {
      throw new IllegalArgumentException("there is no shard " + shardId);
    }
    return shard;
  }

  static Group group(ShardMap map, long number) {
    Group group = map.group(number);
    if (group == null) {
      throw new IllegalArgumentException("there is no group " + number + " (silkkv status)");
    }
    return group;
  }

  /** A shard whose replicas and range are at rest. A handover is no obstacle: changes queue. */
  static Shard shardAtRest(ShardMap map, long shardId) {
    Shard shard = shard(map, shardId);
    if (shard.changing()) {
      throw refusal(
          PlannedChanges.isChanging(map, shard),
          "the replicas of shard "
              + shardId
              + " are changing already: "
              + describe(shard)
              + "; wait until that is done, or withdraw it (silkkv shard cancel "
              + shardId
              + ")");
    }
    if (shard.split() != null) {
      throw waitFor(
          !map.keepsCut(shard.split().newShardId()),
          "shard " + shardId + " is being split at " + KeyText.show(shard.split().at()));
    }
    Merge merge = map.merge(shardId);
    if (merge != null) {
      // Waiting would not help: the shard ends with the merge.
      throw waitFor(
          false, "shards " + merge.left() + " and " + merge.right() + " are being merged");
    }
    return shard;
  }

  static Shard dataShardAtRest(ShardMap map, long shardId, String toBe) {
    if (shardId == ShardMap.META_SHARD_ID) {
      throw new IllegalArgumentException(
          "shard " + shardId + " holds the cluster's own data and cannot be " + toBe);
    }
    return shardAtRest(map, shardId);
  }

  static void sameNodes(Shard shard, String otherName, Replicated other) {
    if (!shard.wanted().equals(other.wanted())) {
      throw new IllegalArgumentException(
          "shard "
              + shard.shardId()
              + " is on "
              + describe(shard)
              + " but "
              + otherName
              + " on "
              + describe(other)
              + "; move them to the same nodes first (silkkv shard replace-replica)");
    }
  }

  static void groupBelowLimit(ShardMap map) {
    if (map.groups().size() > map.groupLimit()) {
      throw new IllegalArgumentException(
          "that needs a new group, but the limit is "
              + Plural.of(map.groupLimit(), "group")
              + "; lower cluster.groups, or hand shards to other groups first");
    }
  }

  /** The map, unless it has too many shards or bytes once its splits are done. */
  static ShardMap withinLimits(ShardMap map) {
    int shards = map.shards().size();
    int bytes = map.toProto().getSerializedSize();
    for (Shard shard : map.shards()) {
      if (shard.split() != null) {
        shards++;
        bytes += shard.toProto().getSerializedSize();
      }
    }
    if (shards > ShardMap.MAX_SHARDS || bytes > ShardMap.MAX_BYTES) {
      throw new IllegalArgumentException(
          "the shard map would have "
              + shards
              + " shards in "
              + bytes
              + " bytes, but the limits are "
              + ShardMap.MAX_SHARDS
              + " shards and "
              + ShardMap.MAX_BYTES
              + " bytes; use fewer shards (silkkv shard merge) or shorter split keys");
    }
    return map;
  }

  /**
   * @param automatic whether the conflicting operation is automatic
   */
  static IllegalArgumentException waitFor(boolean automatic, String what) {
    return refusal(automatic, what + "; wait until that is done (silkkv shard list)");
  }

  private static IllegalArgumentException refusal(boolean automatic, String message) {
    return automatic ? new BusyException(message) : new IllegalArgumentException(message);
  }

  static List<String> describe(Replicated replicated) {
    return replicated.replicas().stream().map(ReplicaRef::describe).toList();
  }
}
