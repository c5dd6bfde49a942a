package io.silkkv.raftsm.propose;

import java.util.Map;

/**
 * The time between two log entries of a group at which all logs of a node stay within the fsyncs
 * that its volume allows. Groups that need less than an equal share leave the rest to the others
 * (max-min fairness). Followers' logs take their share too; their leaders, on like volumes, come to
 * a like result.
 *
 * <p>One thread updates it, and any may read it.
 */
public final class EntrySpacing {
  /**
   * A group is taken to want this multiple of its rate. Otherwise one that is held just below its
   * share would pass for content.
   */
  private static final double GROWTH = 1.25;

  /** The longest spacing. It bounds the harm of IOPS that are set too low. */
  private static final long LONGEST_NANOS = 100_000_000;

  /**
   * The last index of each group at the last update, and its time. Confined to the updating thread.
   */
  private Map<Long, Long> indexes = Map.of();

  private long updatedNanos;

  private volatile long nanos;

  /** The least mean time between two entries; 0 for no limit. */
  public long nanos() {
    return nanos;
  }

  /**
   * @param syncsPerSecond that all logs together may make; 0 for no limit
   * @param latest how far the log of each group has come; is kept
   */
  public void update(long syncsPerSecond, Map<Long, Long> latest, long now) {
    double seconds = Math.max(1, now - updatedNanos) / 1e9;
    double[] wanted =
        latest.entrySet().stream()
            .mapToDouble(
                log ->
                    GROWTH
                        * Math.max(
                            0, log.getValue() - indexes.getOrDefault(log.getKey(), log.getValue()))
                        / seconds)
            .sorted()
            .toArray();
    indexes = latest;
    updatedNanos = now;
    nanos =
        syncsPerSecond == 0
            ? 0
            : (long) Math.min(LONGEST_NANOS, 1e9 / share((double) syncsPerSecond, wanted));
  }

  private static double share(double budget, double[] ascending) {
    double left = budget;
    int sharing = Math.max(1, ascending.length);
    for (int i = 0; sharing > 1 && ascending[i] < left / sharing; i++) {
      left -= ascending[i];
      sharing--;
    }
    return left / sharing;
  }
}
