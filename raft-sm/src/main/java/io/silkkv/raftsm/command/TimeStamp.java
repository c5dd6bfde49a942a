package io.silkkv.raftsm.command;

import org.jspecify.annotations.Nullable;

/**
 * A leader's reading of a shard's TTL clock, logged with a command. See {@link
 * io.silkkv.raftsm.apply.ShardClock}.
 *
 * @param run equal in all timestamps that one replica counts on from the same start
 * @param after how many timestamps the shard had accepted at that start
 * @param millis the shard's time
 * @param origins take the place of the shard's; null keeps those
 */
public record TimeStamp(long run, long after, long millis, @Nullable WallOrigins origins) {
  public TimeStamp(long run, long after, long millis) {
    this(run, after, millis, null);
  }

  public TimeStamp with(WallOrigins next) {
    return new TimeStamp(run, after, millis, next);
  }
}
