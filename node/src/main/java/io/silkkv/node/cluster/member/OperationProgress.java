package io.silkkv.node.cluster.member;

import io.silkkv.router.FeatureLevel;
import io.silkkv.router.Group;
import io.silkkv.router.Handover;
import io.silkkv.router.Handovers;
import io.silkkv.router.Membership;
import io.silkkv.router.Merge;
import io.silkkv.router.Merging;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.Splitting;
import io.silkkv.v1.GroupStatus;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/**
 * Ends the pending operations of a shard map, and the upgrade, that a status snapshot shows to be
 * done. Pure functions.
 */
public final class OperationProgress {
  private OperationProgress() {}

  /** Whether the map waits for any group. */
  public static boolean isAwaited(ShardMap map) {
    return !map.handovers().isEmpty()
        || !map.merges().isEmpty()
        || !map.splitting().isEmpty()
        || map.groups().stream().anyMatch(Group::changing);
  }

  /**
   * The next map; the same one when there is no news.
   *
   * @param snapshot taken after the map was read
   */
  static ShardMap noted(ShardMap map, StatusSnapshot snapshot) {
    ShardMap next = map;
    for (Group group : map.groups()) {
      next = members(next, group, snapshot, map.version());
      for (Shard shard : map.dueSplits(group.number())) {
        next = split(next, shard, snapshot);
      }
      for (Merge merge : map.dueMerges(group.number())) {
        next = isMerged(group, merge, snapshot) ? Merging.done(next, merge) : next;
      }
    }
    for (Handover handover : map.handovers()) {
      GroupStatus source = snapshot.releaser(handover);
      Group target = Objects.requireNonNull(map.group(handover.to()));
      // Once it is done, the source drops the shard and may purge its log.
      if (source != null && snapshot.majorityHolds(target, handover.shardId())) {
        next = Handovers.done(next, handover, source.getTerm(), source.getAppliedIndex());
      }
    }
    return FeatureLevel.agreed(next, snapshot.statuses());
  }

  /** The leader too: it lets calls wait for the new shard only while the merge is pending. */
  private static boolean isMerged(Group group, Merge merge, StatusSnapshot snapshot) {
    GroupStatus leader = snapshot.leader(group.number());
    return leader != null
        && leader.getHeldList().contains(merge.newShardId())
        && snapshot.majorityHolds(group, merge.newShardId());
  }

  private static ShardMap members(
      ShardMap map, Group group, StatusSnapshot snapshot, long seenVersion) {
    GroupStatus leader = snapshot.leader(group.number());
    if (!group.changing() || leader == null || !leader.getVotersSettled()) {
      return map;
    }
    Set<String> voters = new HashSet<>(leader.getVotersList());
    if (leader.getHaltedAtMapVersion() == seenVersion) {
      return Membership.halted(map, group, voters);
    }
    // A replica follows the log, and so gets its vote, even while it lacks a shard.
    for (ReplicaRef learner : group.learners()) {
      GroupStatus status = snapshot.group(learner.nodeId(), group.number());
      if (status == null || !status.getWhole()) {
        voters.remove(learner.peerId());
      }
    }
    return Membership.settled(map, group, voters);
  }

  private static ShardMap split(ShardMap map, Shard shard, StatusSnapshot snapshot) {
    long child = Objects.requireNonNull(shard.split()).newShardId();
    GroupStatus leader = snapshot.leader(shard.groupNumber());
    return leader != null && leader.getLeaderReady() && leader.getHeldList().contains(child)
        ? Splitting.done(map, shard.shardId())
        : map;
  }
}
