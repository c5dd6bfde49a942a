package io.silkkv.raftsm.expiry;

import io.silkkv.raftsm.apply.RunningClock;
import io.silkkv.raftsm.command.WallOrigins;
import io.silkkv.raftsm.expiry.WallClocks.Bounds;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Measures a shard's downtime by the wall clocks of its voters. */
record VoterClocks(WallClocks clocks, Set<String> voters, WallOrigins logged) {
  /** Origins are logged so much too late, so that a little drift needs no new ones. */
  private static final long SLACK_MILLIS = 100;

  /** A replica that starts later than the others may have the only right clock. */
  private static final long LONGEST_WAIT_MILLIS = 5_000;

  /** The wait for such a replica is so many times shorter than the time that it could dispute. */
  private static final int WAIT_DIVISOR = 10;

  /**
   * The origins to log with a timestamp that was just made.
   *
   * @return null when the logged ones are still right
   */
  @Nullable WallOrigins origins(long stampMillis) {
    Map<String, Long> origins = new HashMap<>();
    for (String voter : voters) {
      Bounds wall = clocks.of(voter);
      if (wall != null) {
        origins.put(voter, settle(logged.byPeer().get(voter), wall.latest() - stampMillis));
      }
    }
    Long own = origins.get(clocks.self());
    if (own == null) {
      // A leader that is leaving the group.
      return null;
    }
    // The time that the shard has lost is lost for silent voters too. A larger step is this
    // clock's.
    long moved = own - logged.byPeer().getOrDefault(clocks.self(), own);
    long lost = Math.abs(moved) <= 2 * RunningClock.DOUBT_MILLIS ? moved : 0;
    logged
        .byPeer()
        .forEach((peer, origin) -> {
          if (voters.contains(peer)) {
            origins.putIfAbsent(peer, origin + lost);
          }
        });
    if (isMajority(origins.size())) {
      // A guess ends no TTL early: every majority has a voter that was measured.
      voters.forEach(voter -> origins.putIfAbsent(voter, own));
    }
    return origins.equals(logged.byPeer()) ? null : new WallOrigins(origins);
  }

  private static long settle(@Nullable Long known, long measured) {
    return known != null && known >= measured && known <= measured + 2 * SLACK_MILLIS
        ? known
        : measured + SLACK_MILLIS;
  }

  /**
   * The shard's time by the voter that has seen the least of it pass. Without a majority of clocks
   * no time has passed.
   *
   * @param counted the shard's time by the monotonic clock
   * @param waitedMillis for voters that have not answered
   * @return empty while those are worth waiting for
   */
  OptionalLong time(long counted, long waitedMillis) {
    long min = Long.MAX_VALUE;
    int heard = 0;
    boolean silent = false;
    for (String voter : voters) {
      Long origin = logged.byPeer().get(voter);
      Bounds wall = clocks.of(voter);
      if (origin != null && wall != null) {
        min = Math.min(min, wall.earliest() - origin);
        heard++;
      }
      silent |= origin != null && wall == null;
    }
    if (min <= counted) {
      return OptionalLong.of(counted);
    }
    long maxWait =
        isMajority(heard)
            ? Math.min((min - counted) / WAIT_DIVISOR, LONGEST_WAIT_MILLIS)
            : LONGEST_WAIT_MILLIS;
    return silent && waitedMillis < maxWait
        ? OptionalLong.empty()
        : OptionalLong.of(isMajority(heard) ? min : counted);
  }

  private boolean isMajority(int count) {
    return count > voters.size() / 2;
  }
}
