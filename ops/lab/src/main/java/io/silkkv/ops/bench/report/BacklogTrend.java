package io.silkkv.ops.bench.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * Whether compaction keeps up with a load. The bytes above a tree's last level form a sawtooth, so
 * only their means over whole cycles compare. A cycle lasts until the last level has been written
 * once more. That needs no knowledge of when an engine merges, and also holds for many shards that
 * merge at different times.
 *
 * @param cycles whole ones that were seen; NaN for a system that does not tell
 * @param growthPercent the share of the flushed bytes by which those means rise; NaN with too few
 *     cycles
 */
public record BacklogTrend(double cycles, double growthPercent) {
  /** Of a system that does not tell. */
  public static final BacklogTrend UNKNOWN = new BacklogTrend(Double.NaN, Double.NaN);

  /** The fewest cycles that show a trend. */
  private static final int MIN_CYCLES = 3;

  /**
   * The growth that still counts as level, since a cycle's mean depends on where the peaks fall in
   * it.
   */
  private static final double LEVEL_PERCENT = 10;

  /**
   * The share of the last level's size that counts as one rewrite, since each changes that size a
   * little.
   */
  private static final double WHOLE_SHARE = 0.9;

  /**
   * The bytes of all trees of a node at one moment.
   *
   * @param unmerged above the last level, and garbage in blob files
   * @param last in the last level
   * @param flushed by all flushes so far
   * @param rewritten into the last level so far
   */
  public record Point(long unmerged, long last, long flushed, long rewritten) {}

  /** Of one node, from points at equal intervals. */
  public static BacklogTrend of(List<Point> points) {
    List<List<Point>> cycles = wholeCycles(points);
    int count = cycles.size();
    if (count < MIN_CYCLES) {
      return new BacklogTrend(count, Double.NaN);
    }
    // After a change of rate, a backlog first moves to its new level.
    int settling = Math.min(count / 3, count - MIN_CYCLES);
    return new BacklogTrend(count, 100 * slope(cycles.subList(settling, count)));
  }

  /** Of the rounds of a row. */
  static BacklogTrend of(Row run) {
    return new BacklogTrend(
        run.statistic(Metric.COMPACTION_CYCLES).value(),
        run.statistic(Metric.BACKLOG_GROWTH_PERCENT).value());
  }

  /** The first one begins with the first write into the last level. */
  private static List<List<Point>> wholeCycles(List<Point> points) {
    int from = 0;
    while (from < points.size() && points.get(from).rewritten() == points.get(0).rewritten()) {
      from++;
    }
    List<List<Point>> cycles = new ArrayList<>();
    for (int to = from + 1; to < points.size(); to++) {
      if (points.get(to).rewritten() - points.get(from).rewritten()
          > WHOLE_SHARE * points.get(to).last()) {
        cycles.add(points.subList(from, to));
        from = to;
      }
    }
    return cycles;
  }

  /** Unmerged bytes for each flushed one, by least squares over the cycles' means. */
  private static double slope(List<List<Point>> cycles) {
    double middle = mean(cycles, cycle -> mean(cycle, point -> (double) point.flushed()));
    double covariance = 0;
    double variance = 0;
    for (List<Point> cycle : cycles) {
      double distance = mean(cycle, point -> (double) point.flushed()) - middle;
      covariance += distance * mean(cycle, point -> (double) point.unmerged());
      variance += distance * distance;
    }
    return covariance / variance;
  }

  private static <T> double mean(List<T> items, ToDoubleFunction<T> statistic) {
    return items.stream().mapToDouble(statistic).average().orElseThrow();
  }

  /** Of two nodes together: the fewer cycles, and the higher growth. */
  public BacklogTrend worse(BacklogTrend other) {
    return new BacklogTrend(
        Math.min(cycles, other.cycles), Math.max(growthPercent, other.growthPercent));
  }

  /**
   * What this says of a rate whose calls were fast enough. A system that does not tell is believed.
   */
  public RateVerdict verdict() {
    if (Double.isNaN(cycles) || growthPercent <= LEVEL_PERCENT) {
      return RateVerdict.HELD;
    }
    return Double.isNaN(growthPercent) ? RateVerdict.UNPROVEN : RateVerdict.RISING;
  }

  public Map<Metric, Double> statistics() {
    return Map.of(Metric.COMPACTION_CYCLES, cycles, Metric.BACKLOG_GROWTH_PERCENT, growthPercent);
  }
}
