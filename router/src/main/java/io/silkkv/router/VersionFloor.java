package io.silkkv.router;

import java.time.Instant;
import java.util.Collections;
import java.util.List;

/**
 * Where versions go on when nobody knows the last one that a client has seen: after a restore, a
 * recovery or an accepted loss.
 *
 * <p>The floor follows the wall clock, by one each microsecond, which is faster than a shard takes
 * writes. So it is above all that was written since any earlier floor, even if no trace of that
 * floor is left. This holds only while <b>all floors come from here, and none adds a margin to a
 * right clock</b>.
 */
public final class VersionFloor {
  /** Releases up to 0.6.0 went beyond the clock: by 2^32 in a restore, and 2^40 in a recovery. */
  private static final long HEAD_START = 1L << 44;

  /** More writes than a shard loses. */
  private static final long MARGIN = 1L << 32;

  /** A wrong clock must not use up the 55 bits of a version. */
  private static final Instant LAST_TIME = Instant.parse("2200-01-01T00:00:00Z");

  private VersionFloor() {}

  /** Above all versions up to a time, if all clocks were right. Log entries depend on its value. */
  public static long at(Instant time) {
    return HEAD_START + 1_000 * Math.clamp(time.toEpochMilli(), 0, LAST_TIME.toEpochMilli());
  }

  /** The floor for a shard that has kept its versions up to {@code known}. */
  public static long above(long known, Instant now) {
    return above(known, now, now);
  }

  /**
   * The floor after a version that was the highest at some earlier time. If that was ahead of its
   * clock, later ones may have been as far ahead.
   */
  public static long above(long known, Instant knownAt, Instant now) {
    long lead = known - at(Collections.min(List.of(knownAt, now)));
    return at(now) + (lead < 0 ? 0 : lead + MARGIN);
  }
}
