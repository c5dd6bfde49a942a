package io.silkkv.node.observe.diagnosis;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Range;
import io.silkkv.v1.Curve;
import io.silkkv.v1.HotKey;
import io.silkkv.v1.Interval;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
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

  static double count(List<Interval> intervals, ToDoubleFunction<Interval> rate) {
    return intervals.stream().mapToDouble(each -> count(each, rate.applyAsDouble(each))).sum();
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

  /** The interval with the calls that its node served, in place of those that it took. */
  static Interval asServed(Interval interval) {
    return interval.hasServedReads()
        ? interval.toBuilder()
            .setReads(interval.getServedReads())
            .setWrites(interval.getServedWrites())
            .build()
        : interval;
  }

  /** Calls per second whose work the node did. */
  static double served(Interval interval) {
    return interval.hasServedReads()
        ? interval.getServedReads() + interval.getServedWrites()
        : interval.getReads() + interval.getWrites();
  }

  /** Calls that the node answered: to its clients or to other nodes, whichever are more. */
  static double answered(Interval interval) {
    double taken = interval.getReads() + interval.getWrites() - interval.getFailures();
    return count(interval, Math.max(taken, served(interval)));
  }

  /** All calls of some nodes, each once. */
  static double calls(List<Interval> intervals) {
    return areAsTaken(intervals)
        ? count(intervals, each -> each.getReads() + each.getWrites())
        : count(intervals, Intervals::served)
            + intervals.stream().mapToDouble(Intervals::refusals).sum();
  }

  /** A recording of 0.5.0 counts only what its node served. In a sum with it, all must do so. */
  private static boolean areAsTaken(List<Interval> intervals) {
    return intervals.stream().allMatch(each -> each.hasServedReads() || !each.hasReads());
  }

  /** Calls that were refused for a reason that passes. */
  static double refusals(Interval interval) {
    return count(interval, interval.getShed() + interval.getStalled() + interval.getLeaderless());
  }

  /** One interval for several of one node, which are in order and at least one. */
  public static Interval merge(List<Interval> parts) {
    Interval last = parts.getLast();
    if (parts.size() == 1) {
      return last;
    }
    Interval.Builder whole = Interval.newBuilder().setEndMillis(last.getEndMillis());
    parts.stream()
        .filter(Interval::hasUptimeMillis)
        .forEach(part -> whole.setUptimeMillis(part.getUptimeMillis()));
    for (IntervalStatistic statistic : IntervalStatistic.values()) {
      statistic.set(whole, merge(parts, statistic));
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

  private static double merge(List<Interval> parts, IntervalStatistic statistic) {
    double highest = 0;
    double sum = 0;
    double millis = 0;
    for (Interval part : parts) {
      float value = statistic.of(part);
      if (!Float.isNaN(value)) {
        highest = Math.max(highest, value);
        sum += (double) value * (double) part.getMillis();
        millis += (double) part.getMillis();
      }
    }
    return millis > 0 && statistic.isPeak() ? highest : sum / millis;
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
   * The curves of one or more nodes. A point has the values of the intervals that it lies in, and
   * NaN without any. While one node's interval is under way, the sum is not known yet.
   *
   * @param nodes the intervals of each
   * @param endMillis the time of the last point
   */
  public static Map<String, Curve> curves(
      Collection<List<Interval>> nodes, long endMillis, long stepMillis, int points) {
    // Half a step: intervals end a little after their time, and must neither collide nor part.
    long origin = endMillis - (points - 1) * stepMillis - stepMillis / 2;
    ListMultimap<Long, Interval> byPoint = ArrayListMultimap.create();
    long known = points;
    for (List<Interval> node : nodes) {
      Multimaps.asMap(byPoint(node, origin, stepMillis, points))
          .forEach((point, parts) -> byPoint.put(point, merge(parts)));
      Interval newest = node.isEmpty() ? Interval.getDefaultInstance() : node.getLast();
      if (endMillis - newest.getEndMillis() <= Gaps.SLACK_MILLIS && !newest.getStopped()) {
        known = Math.min(known, 1 + Math.floorDiv(newest.getEndMillis() - origin, stepMillis));
      }
    }
    Map<String, Curve.Builder> curves = new HashMap<>();
    for (long point = 0; point < points; point++) {
      List<Interval> found = point < known ? byPoint.get(point) : List.of();
      List<Interval> alike =
          areAsTaken(found) ? found : found.stream().map(Intervals::asServed).toList();
      for (IntervalStatistic statistic : IntervalStatistic.DRAWN) {
        float value = alike.stream().map(statistic::of).reduce(Float.NaN, statistic::combine);
        curves.computeIfAbsent(statistic.key(), first -> Curve.newBuilder()).addValues(value);
      }
    }
    return Map.copyOf(Maps.transformValues(curves, Curve.Builder::build));
  }

  private static ListMultimap<Long, Interval> byPoint(
      List<Interval> intervals, long originMillis, long stepMillis, int points) {
    ListMultimap<Long, Interval> byPoint = ArrayListMultimap.create();
    long previous = 0;
    for (Interval each : intervals) {
      // Intervals follow each other only to within their rounding.
      long start =
          Math.abs(start(each) - previous) < PERIOD.toMillis() / 4 ? previous : start(each);
      long last = Math.floorDiv(each.getEndMillis() - originMillis, stepMillis);
      long first = Math.min(last, Math.floorDiv(start - originMillis, stepMillis) + 1);
      for (long point = Math.max(0, first); point <= Math.min(last, points - 1); point++) {
        byPoint.put(point, each);
      }
      previous = each.getEndMillis();
    }
    return byPoint;
  }
}
