package io.silkkv.raftsm.command;

import org.jspecify.annotations.Nullable;

/**
 * What a leader's monotonic clock made of a shard's time when it took a command. See {@link
 * io.silkkv.raftsm.apply.ShardClock}.
 *
 * @param run equal in all stamps that one replica counts on from the same start
 * @param after how many stamps the shard had accepted at that start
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
