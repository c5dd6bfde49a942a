package io.silkkv.raftsm.group;

import io.silkkv.engine.api.LogPosition;

/**
 * A place in the log of a group, or a shard position: that plus the shard's {@linkplain
 * ShardSetEntry#offset offset}.
 */
public record Position(long term, long index) {
  /** Before the first entry. */
  public static final Position NONE = new Position(0, -1);

  static final Position ZERO = new Position(0, 0);

  public static Position of(LogPosition position) {
    return new Position(position.term(), position.index());
  }

  Position plus(Position offset) {
    return new Position(term + offset.term, index + offset.index);
  }

  Position minus(Position offset) {
    return new Position(term - offset.term, index - offset.index);
  }
}
