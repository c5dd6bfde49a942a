package io.silkkv.raftsm.group;

import io.silkkv.raftsm.shard.ShardStep;

/**
 * A shard in the shard set of a group.
 *
 * @param offset added to a position of the group's log, gives the <em>shard position</em>. So that
 *     only grows, although the logs of different groups have nothing in common
 * @param since the shard position of the data that it came with
 * @param last the shard position of its last step: a store that has taken it is up to date
 * @param handoverId of the handover that released it; 0 while the group serves it
 */
public record ShardSetEntry(
    long shardId, Position offset, long since, Position last, long handoverId) {
  /** A shard whose clock is the group's log. */
  static ShardSetEntry of(long shardId, Position last) {
    return new ShardSetEntry(shardId, Position.ZERO, -1, last, 0);
  }

  public boolean released() {
    return handoverId != 0;
  }

  /** The step that an entry is for this shard. */
  ShardStep step(Position entry) {
    return new ShardStep(
        last.index(), entry.term() + offset.term(), entry.index() + offset.index());
  }

  /** After that step. */
  ShardSetEntry after(Position entry) {
    return new ShardSetEntry(shardId, offset, since, entry.plus(offset), handoverId);
  }
}
