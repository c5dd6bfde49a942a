package io.silkkv.raftsm.shard;

/**
 * A log entry as one shard sees it, numbered by shard positions. The steps of a shard form a chain,
 * so a store can tell whether it has missed one.
 *
 * @param after index of the shard's previous step; -1 when there was none
 * @param mirrored whether it is a step of the parent, offered to the early child of a split
 */
public record ShardStep(long after, long term, long index, boolean mirrored) {
  /** A step of the shard itself. */
  public ShardStep(long after, long term, long index) {
    this(after, term, index, false);
  }

  /** This step for the shard's early child. */
  public ShardStep mirror() {
    return new ShardStep(after, term, index, true);
  }
}
