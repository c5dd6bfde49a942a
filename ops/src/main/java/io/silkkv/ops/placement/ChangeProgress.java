package io.silkkv.ops.placement;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.status.ShardText;
import io.silkkv.router.Handover;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is left of a change of a shard, by a map that is at least as new as the change: text for the
 * operator, or empty when it is made. All throw {@link OpsException} when it ended in another way.
 */
final class ChangeProgress {
  private ChangeProgress() {}

  static String ofReplicas(ShardMap map, long shardId, @Nullable String to, @Nullable String from) {
    Shard shard = shard(map, shardId);
    ReplicaRef added = to == null ? null : shard.replicaOn(to);
    ReplicaRef removed = from == null ? null : shard.replicaOn(from);
    if ((to != null && added == null) || isVoter(removed)) {
      throw new OpsException(
          ExitCode.UNAVAILABLE,
          "not done: the change was cancelled, or another one came first; "
              + ShardText.describe(map, shard));
    }
    // Also for a step of the planner beside it, or that would refuse a script's next command.
    return shard.changing() ? ShardText.describe(map, shard) : "";
  }

  static String ofCancel(ShardMap map, Shard before) {
    Shard now = shard(map, before.shardId());
    if (now.withdrawing()) {
      return ShardText.describe(map, now);
    }
    if (!voters(now).equals(voters(before))) {
      throw new OpsException(
          ExitCode.UNAVAILABLE,
          "too late, the voters have changed; " + ShardText.describe(map, now));
    }
    return "";
  }

  /** A split is never given up, so it is made once the map no longer plans it. */
  static String ofSplit(ShardMap map, long shardId, long newShardId) {
    Shard shard = map.byId(shardId);
    return shard != null && shard.split() != null && shard.split().newShardId() == newShardId
        ? ShardText.describe(map, shard)
        : "";
  }

  /** A merge is made when its parts are gone. */
  static String ofMerge(ShardMap map, long left, long right) {
    Shard shard = map.byId(map.handover(right) == null ? left : right);
    return shard == null ? "" : ShardText.describe(map, shard);
  }

  static String ofHandover(ShardMap map, long shardId, long group) {
    Shard shard = shard(map, shardId);
    if (shard.groupNumber() == group) {
      return "";
    }
    Handover handover = map.handover(shardId);
    if (handover == null || handover.to() != group) {
      throw new OpsException(
          ExitCode.UNAVAILABLE,
          "another change has left shard "
              + shardId
              + " in group "
              + shard.groupNumber()
              + "; see 'silkkv shard list'");
    }
    return ShardText.describe(map, shard);
  }

  private static Shard shard(ShardMap map, long shardId) {
    Shard shard = map.byId(shardId);
    if (shard == null) {
      throw new OpsException(
          ExitCode.UNAVAILABLE,
          "shard " + shardId + " was merged meanwhile; see 'silkkv shard list'");
    }
    return shard;
  }

  private static List<String> voters(Shard shard) {
    return shard.replicas().stream()
        .filter(replica -> replica.role() != ReplicaRef.Role.LEARNER)
        .map(ReplicaRef::peerId)
        .toList();
  }

  private static boolean isVoter(@Nullable ReplicaRef replica) {
    return replica != null && replica.role() == ReplicaRef.Role.VOTER;
  }
}
