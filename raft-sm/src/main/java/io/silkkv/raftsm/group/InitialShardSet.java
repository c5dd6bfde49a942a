package io.silkkv.raftsm.group;

import java.util.List;

/** The shard set of a group that begins with data, and has no log before it. */
public final class InitialShardSet {
  private InitialShardSet() {}

  /** A founded group whose shards are all flushed at one position. */
  public static ShardSet of(long group, long mapVersion, List<Long> shardIds, Position at) {
    ShardSet roster = ShardSet.solo(group, at);
    roster.remove(group);
    shardIds.forEach(
        shardId -> roster.put(new ShardSetEntry(shardId, Position.ZERO, at.index(), at, 0)));
    roster.changed(mapVersion, at.index());
    return roster;
  }
}
