package io.silkkv.router;

/**
 * Passes a shard to another group on the same nodes, as functions from a shard map to the next. No
 * data is copied, and the shard keeps its epoch: clients route as before. A handover only rolls
 * forward.
 *
 * <pre>
 * plan    5 in group 2, to go to 9     ──Raft──> 2 releases 5, then 9 adopts it
 * done    5 in group 9                 ──Raft──> 2 drops 5
 * </pre>
 */
public final class Handovers {
  /** As a target: a new group on the shard's nodes. */
  public static final long NEW_GROUP = 0;

  private Handovers() {}

  /**
   * An operator wants a shard in a group. That pins it: {@link Regrouping} leaves it there.
   *
   * @param to a group's number, or {@link #NEW_GROUP}
   * @return the same map when the shard is pinned there, or on its way there
   * @throws IllegalArgumentException with what is wrong and what would be right
   */
  public static ShardMap plan(ShardMap map, long shardId, long to) {
    Shard shard = Require.dataShardAtRest(map, shardId, "handed over");
    Handover running = map.handover(shardId);
    MapEditor next = new MapEditor(map);
    next.pinned.add(shardId);
    if (running != null) {
      if (to == NEW_GROUP ? !map.shardsOf(running.to()).isEmpty() : to != running.to()) {
        throw Require.waitFor(
            !map.pinned(shardId), "shard " + shardId + " is being handed to group " + running.to());
      }
      return map.pinned(shardId) ? map : next.finish();
    }
    if (to == shard.groupNumber()) {
      return map.pinned(shardId) ? map : next.finish();
    }
    if (to == NEW_GROUP) {
      Require.groupBelowLimit(map);
      next.handOver(shardId, next.addGroupBeside(map.groupOf(shard)));
    } else {
      checkTarget(map, shard, to);
      next.handOver(shardId, to);
    }
    return next.finish();
  }

  private static void checkTarget(ShardMap map, Shard shard, long to) {
    Group target = Require.group(map, to);
    if (to == ShardMap.META_SHARD_ID) {
      throw new IllegalArgumentException(
          "group " + to + " carries only the meta shard; name another group");
    }
    if (target.changing()) {
      throw Require.waitFor(
          map.shardsOf(to).stream().allMatch(each -> PlannedChanges.isChanging(map, each)),
          "the replicas of group " + to + " are changing");
    }
    Require.sameNodes(shard, "group " + to, target);
  }

  /**
   * A majority of the target holds the shard.
   *
   * @param sourceTerm the source's Raft term
   * @param sourceIndex an index of the source's log at or after the release
   * @return the same map when that handover is not pending
   */
  public static ShardMap done(ShardMap map, Handover handover, long sourceTerm, long sourceIndex) {
    if (!map.handovers().contains(handover)) {
      return map;
    }
    Group source = Require.group(map, handover.from());
    MapEditor next = new MapEditor(map);
    next.handovers.remove(handover.shardId());
    next.put(source.releasedUpTo(sourceIndex));
    next.put(Require.group(map, handover.to()).withTermsAbove(source.termBase() + sourceTerm));
    next.put(
        Require.shard(map, handover.shardId())
            .inGroup(ShardMap.groupId(map.clusterId(), handover.to())));
    return next.finish();
  }
}
