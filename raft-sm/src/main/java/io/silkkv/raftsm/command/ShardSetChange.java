package io.silkkv.raftsm.command;

import io.silkkv.engine.api.Slice;
import io.silkkv.router.Plural;
import java.util.List;

/** A change of the shards that a group carries. */
public sealed interface ShardSetChange {
  /** For an operator. It has no keys, which may be long or secret. */
  String describe();

  /**
   * Ends the time in which the group is solo, and comes before all other changes. The shard with
   * the group's number keeps its data if it is listed, and is dropped if not. The others begin
   * empty.
   */
  record Found(List<Long> shardIds) implements ShardSetChange {
    public Found {
      shardIds = List.copyOf(shardIds);
    }

    @Override
    public String describe() {
      return "the group begins with " + Plural.of(shardIds.size(), "shard");
    }
  }

  /** Splits a shard. The new one stays in the group. */
  record SplitShard(long shardId, Split split) implements ShardSetChange {
    @Override
    public String describe() {
      return "shard " + split.newShardId() + " is split off shard " + shardId;
    }
  }

  /** A new shard takes the place of the neighbours {@code [start, at)} and {@code [at, end)}. */
  record Merge(long left, long right, long newShardId, Slice start, Slice at, Slice end)
      implements ShardSetChange {
    @Override
    public String describe() {
      return "shards " + left + " and " + right + " are merged into shard " + newShardId;
    }
  }

  /**
   * The group stops serving a shard, for good.
   *
   * @param handoverId tells this handover from others of the shard; positive
   */
  record Release(long shardId, long handoverId) implements ShardSetChange {
    public Release {
      if (handoverId < 1) {
        throw new IllegalArgumentException("handover ids start at 1, not at " + handoverId);
      }
    }

    @Override
    public String describe() {
      return "shard " + shardId + " is released to another group";
    }
  }

  /** The group goes on with a shard that another released, at this shard position. */
  record Adopt(long shardId, long term, long index) implements ShardSetChange {
    @Override
    public String describe() {
      return "shard " + shardId + " is taken over from another group";
    }
  }

  /** The group forgets a released shard, of which a majority of its new group has the files. */
  record Drop(long shardId) implements ShardSetChange {
    @Override
    public String describe() {
      return "shard " + shardId + " has left the group";
    }
  }
}
