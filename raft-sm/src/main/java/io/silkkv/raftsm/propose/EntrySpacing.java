package io.silkkv.raftsm.propose;

import io.silkkv.engine.io.MaxMinShare;
import java.util.HashMap;
import java.util.Map;

/**
 * The time between two log entries of a group at which all logs of a node stay within the fsyncs
 * that its volume allows. Groups get a {@link MaxMinShare} of them. Followers' logs take their
 * share too; their leaders, on like volumes, come to a like result.
 *
 * <p>One thread updates it, and any may read it.
 */
public final class EntrySpacing {
  /** The longest spacing. It bounds the harm of IOPS that are set too low. */
  private static final long MAX_NANOS = 100_000_000;

  /**
   * The time over which a group's rate falls. Between two updates, one of many groups has only an
   * entry or two.
   */
  private static final double SMOOTHING_SECONDS = 0.5;

  /**
   * A group's last index, and its entries per second: since the update before, and as a moving
   * average.
   */
  private record Log(long index, double rate, double average) {
    Log at(long next, double seconds) {
      long entries = Math.max(0, next - index);
      return new Log(
          next,
          entries / seconds,
          (average * SMOOTHING_SECONDS + entries) / (SMOOTHING_SECONDS + seconds));
    }

    double taken() {
      return Math.max(rate, average);
    }
  }

  /** By group. Confined to the updating thread, as is the time of its last update. */
  private final Map<Long, Log> logs = new HashMap<>();

  private long updatedNanos;

  private volatile long nanos;

  /** The least mean time between two entries; 0 for no limit. */
  public long nanos() {
    return nanos;
  }

  /**
   * @param syncsPerSecond that all logs together may make; 0 for no limit
   * @param latest how far the log of each group has come
   */
  public void update(long syncsPerSecond, Map<Long, Long> latest, long now) {
    double seconds = Math.max(1, now - updatedNanos) / 1e9;
    logs.keySet().retainAll(latest.keySet());
    latest.forEach((group, index) ->
        logs.compute(
            group, (same, log) -> log == null ? new Log(index, 0, 0) : log.at(index, seconds)));
    double[] taken = logs.values().stream().mapToDouble(Log::taken).toArray();
    double share = MaxMinShare.level((double) syncsPerSecond, taken, MaxMinShare.GROWTH);
    updatedNanos = now;
    nanos = syncsPerSecond == 0 ? 0 : (long) Math.min(MAX_NANOS, 1e9 / share);
  }
}
