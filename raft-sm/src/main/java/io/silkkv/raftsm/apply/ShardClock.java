package io.silkkv.raftsm.apply;

import io.silkkv.raftsm.command.TimeStamp;
import io.silkkv.raftsm.command.WallOrigins;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The time by which a shard's keys expire. Only the log moves it, so all replicas agree. Between
 * two timestamps it never moves further than real time did.
 *
 * <p>That holds within a run of timestamps, which come from one monotonic clock. A new run must
 * begin at the newest timestamp, as its replica saw it applied ({@link RunningClock}). A replica
 * that missed timestamps, such as a deposed leader, may be ahead of them, and would end their TTLs
 * early.
 *
 * @param run of the newest timestamp
 * @param stamps how many were accepted; 0 until a key of the shard gets a TTL
 * @param origins count the time in which no replica ran
 */
public record ShardClock(long run, long stamps, long millis, WallOrigins origins) {
  public static final ShardClock UNUSED = new ShardClock(0, 0, 0);

  public ShardClock(long run, long stamps, long millis) {
    this(run, stamps, millis, WallOrigins.NONE);
  }

  public boolean inUse() {
    return stamps > 0;
  }

  /** The clock after a timestamp; null when the timestamp cannot be trusted. */
  @Nullable ShardClock after(TimeStamp stamp) {
    boolean follows = stamp.after() == stamps || (inUse() && stamp.run() == run);
    return follows
        ? new ShardClock(
            stamp.run(),
            stamps + 1,
            Math.max(millis, stamp.millis()),
            Objects.requireNonNullElse(stamp.origins(), origins))
        : null;
  }

  /** Of a shard that takes the place of two. The keys of the one that is behind must be shifted. */
  static ShardClock merged(ShardClock left, ShardClock right) {
    long millis = Math.max(left.millis, right.millis);
    WallOrigins origins =
        left.origins
            .shifted(millis - left.millis)
            .latest(right.origins.shifted(millis - right.millis));
    return new ShardClock(0, left.stamps + right.stamps, millis, origins);
  }
}
