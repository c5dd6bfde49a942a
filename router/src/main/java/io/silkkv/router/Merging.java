package io.silkkv.router;

/**
 * Makes one shard of two adjacent ones, as functions from a shard map to the next. If they are in
 * different groups, one is handed over first. The result has a new id, so the range of a shard only
 * ever shrinks.
 *
 * <pre>
 * plan    2 [a, m)  7 [m, z)  new shard 8     ──Raft──> 2 and 7 retire, 8 is built
 * done    8 [a, z)
 * </pre>
 */
public final class Merging {
  private Merging() {}

  /**
   * Two shards are to be merged; they may be named in either order.
   *
   * @return the same map when exactly that is under way
   * @throws IllegalArgumentException with what is wrong and what would be right
   */
  public static ShardMap plan(ShardMap map, long leftId, long rightId) {
    Merge running = map.merge(leftId);
    if (running != null && leftId != rightId && running.equals(map.merge(rightId))) {
      return map;
    }
    Shard left = Require.dataShardAtRest(map, leftId, "merged");
    Shard right = Require.dataShardAtRest(map, rightId, "merged");
    if (left.start().equals(right.end())) {
      return plan(map, right.shardId(), left.shardId());
    }
    if (!right.start().equals(left.end())) {
      throw new IllegalArgumentException(
          "shards "
              + leftId
              + " and "
              + rightId
              + " are not adjacent; name a shard and the one that starts at its end (silkkv shard list)");
    }
    Require.sameNodes(left, "shard " + rightId, right);
    MapEditor next = new MapEditor(map);
    next.merges.add(new Merge(leftId, rightId, next.newId()));
    return next.finish();
  }

  /**
   * A majority of the group holds the new shard: from now on the map routes to it.
   *
   * @return the same map when that merge is not pending
   */
  public static ShardMap done(ShardMap map, Merge merge) {
    if (!map.merges().contains(merge)) {
      return map;
    }
    Shard left = Require.shard(map, merge.left());
    Shard right = Require.shard(map, merge.right());
    ShardEpoch epoch =
        new ShardEpoch(
            Math.max(left.epoch().rangeVersion(), right.epoch().rangeVersion()) + 1,
            Math.max(left.epoch().membershipVersion(), right.epoch().membershipVersion()));
    MapEditor next = new MapEditor(map);
    next.merges.remove(merge);
    next.remove(merge.left());
    next.remove(merge.right());
    next.put(
        new Shard(
            merge.newShardId(), left.start(), right.end(), epoch, left.replicas(), left.groupId()));
    next.inherit(merge.left(), merge.newShardId());
    next.inherit(merge.right(), merge.newShardId());
    if (map.keepsCut(merge.left())) {
      next.keptCuts.add(merge.newShardId());
    }
    return next.finish();
  }
}
