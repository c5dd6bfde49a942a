package io.silkkv.raftsm.group;

import java.util.List;

/** The shard set of a group that begins with data, and has no log before it. */
public final class InitialShardSet {
  private InitialShardSet() {}

  /** A founded group whose shards are all flushed at one position. */
  public static ShardSet of(long group, long mapVersion, List<Long> shardIds, Position at) {
    ShardSet shardSet = ShardSet.solo(group, at);
    shardSet.remove(group);
    shardIds.forEach(
        shardId -> shardSet.put(new ShardSetEntry(shardId, Position.ZERO, at.index(), at, 0)));
    shardSet.changed(mapVersion, at.index());
    return shardSet;
  }
}
