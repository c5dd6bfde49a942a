package io.silkkv.node.diagnosis;

import com.google.common.collect.Range;
import io.silkkv.v1.Curve;
import io.silkkv.v1.HotKey;
import io.silkkv.v1.Interval;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Arithmetic on {@link Interval}s. */
public final class Intervals {
  /** How long one lasts as a node records it. */
  public static final Duration PERIOD = Duration.ofSeconds(2);

  /** So many of the busiest keys are kept, and as many of the most contended. */
  public static final int HOT_KEYS = 3;

  /** So many of the heaviest clients are kept. */
  public static final int CLIENTS = 3;

  private Intervals() {}

  static long start(Interval interval) {
    return interval.getEndMillis() - interval.getMillis();
  }

  /** How many of something an interval had at a rate. */
  static double count(Interval interval, double rate) {
    return rate * (double) interval.getMillis() / 1e3;
  }

  static Range<Long> span(Interval interval) {
    return Range.closedOpen(start(interval), interval.getEndMillis());
  }

  static long length(Range<Long> span) {
    return span.upperEndpoint() - span.lowerEndpoint();
  }

  /** Whether another node is known to have answered a probe. */
  static boolean heard(Interval interval, String node) {
    return interval.hasWork()
        && interval.containsRoundTrips(node)
        && !interval.getUnansweredList().contains(node);
  }

  /** The seconds for which the node stood still at once; 0 below one. */
  static double standstill(Interval interval) {
    double longest = Math.max(interval.getLongestCpuWait(), interval.getLongestGc());
    return longest >= 1 ? longest : 0;
  }

  /** Calls that were answered. */
  static double calls(Interval interval) {
    return count(interval, interval.getReads() + interval.getWrites());
  }

  /** Calls that were refused for a reason that passes. */
  static double refusals(Interval interval) {
    return count(interval, interval.getShed() + interval.getStalled() + interval.getLeaderless());
  }

  /** One interval for several of one node, which are in order and at least one. */
  public static Interval merge(List<Interval> parts) {
    Interval last = parts.get(parts.size() - 1);
    if (parts.size() == 1) {
      return last;
    }
    Interval.Builder whole = Interval.newBuilder().setEndMillis(last.getEndMillis());
    parts.stream()
        .filter(Interval::hasUptimeMillis)
        .forEach(part -> whole.setUptimeMillis(part.getUptimeMillis()));
    for (Figure figure : Figure.values()) {
      figure.set(whole, merge(parts, figure));
    }
    Map<String, Float> seconds = new TreeMap<>();
    Map<String, Float> roundTrips = new TreeMap<>();
    for (Interval part : parts) {
      whole.setMillis(whole.getMillis() + part.getMillis());
      part.getSlowSecondsMap().forEach((stage, time) -> seconds.merge(stage, time, Float::sum));
      part.getRoundTripsMap().forEach((node, time) -> roundTrips.merge(node, time, Math::max));
    }
    return whole
        .putAllSlowSeconds(seconds)
        .putAllRoundTrips(roundTrips)
        .setStopped(last.getStopped())
        .addAllUnanswered(
            parts.stream()
                .flatMap(part -> part.getUnansweredList().stream())
                .distinct()
                .filter(node -> parts.stream().noneMatch(part -> heard(part, node)))
                .toList())
        .addAllClients(Clients.heaviest(parts))
        .addAllBusiest(hottest(parts.stream().flatMap(part -> part.getBusiestList().stream())))
        .addAllContended(hottest(parts.stream().flatMap(part -> part.getContendedList().stream())))
        .build();
  }

  private static double merge(List<Interval> parts, Figure figure) {
    double highest = 0;
    double sum = 0;
    double millis = 0;
    for (Interval part : parts) {
      float value = figure.of(part);
      if (!Float.isNaN(value)) {
        highest = Math.max(highest, value);
        sum += (double) value * (double) part.getMillis();
        millis += (double) part.getMillis();
      }
    }
    return millis > 0 && figure.isPeak() ? highest : sum / millis;
  }

  /** Adds up the counts of equal keys, and returns those with the highest. */
  static List<HotKey> hottest(Stream<HotKey> keys) {
    Map<String, HotKey> sums = new TreeMap<>();
    keys.forEach(key -> sums.merge(key.getKey(), key, Intervals::plus));
    return sums.values().stream()
        .sorted(Comparator.comparingLong(HotKey::getCount).reversed())
        .limit(HOT_KEYS)
        .toList();
  }

  private static HotKey plus(HotKey one, HotKey other) {
    return one.toBuilder()
        .setCount(one.getCount() + other.getCount())
        .setChanges(one.getChanges() + other.getChanges())
        .build();
  }

  /**
   * The curves of one or more nodes. A point has the values of the interval that it lies in.
   *
   * @param nodes the intervals of each
   * @param endMillis the time of the last point
   */
  public static Map<String, Curve> curves(
      Collection<List<Interval>> nodes, long endMillis, long stepMillis, int points) {
    Map<String, Curve> curves = new HashMap<>();
    long firstMillis = endMillis - (points - 1) * stepMillis;
    for (Figure figure : Figure.DRAWN) {
      float[] all = none(points);
      for (List<Interval> node : nodes) {
        float[] own = curve(node, figure, firstMillis, stepMillis, points);
        for (int at = 0; at < points; at++) {
          all[at] = figure.combine(all[at], own[at]);
        }
      }
      Curve.Builder curve = Curve.newBuilder();
      for (float value : all) {
        curve.addValues(value);
      }
      curves.put(figure.key(), curve.build());
    }
    return curves;
  }

  private static float[] curve(
      List<Interval> intervals, Figure figure, long firstMillis, long stepMillis, int points) {
    float[] values = none(points);
    for (Interval interval : intervals) {
      // Half a step: intervals end a little after their time, and must neither collide nor part.
      long origin = firstMillis - stepMillis / 2;
      long last = Math.floorDiv(interval.getEndMillis() - origin, stepMillis);
      long first = Math.min(last, Math.floorDiv(start(interval) - origin, stepMillis) + 1);
      float value = figure.of(interval);
      for (int at = (int) Math.max(0, first); at <= Math.min(last, points - 1); at++) {
        values[at] = figure.isPeak() ? figure.combine(values[at], value) : value;
      }
    }
    // The interval that is under way at the end is missing, so a sum would lack some of its nodes.
    if (!intervals.isEmpty()) {
      Interval newest = intervals.get(intervals.size() - 1);
      long behind = firstMillis + (points - 1) * stepMillis - newest.getEndMillis();
      if (behind <= 2 * PERIOD.toMillis() && !newest.getStopped()) {
        for (int at = (int) Math.max(0, points - 1 - behind / stepMillis); at < points; at++) {
          values[at] = Float.isNaN(values[at]) ? figure.of(newest) : values[at];
        }
      }
    }
    return values;
  }

  private static float[] none(int points) {
    float[] values = new float[points];
    Arrays.fill(values, Float.NaN);
    return values;
  }
}
