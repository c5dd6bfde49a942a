package io.silkkv.ops.chaos.check;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalDouble;

/**
 * Whether a statistic of a process grows on and on. The slope is that of Theil and Sen, the median
 * of the slopes between all pairs of points, because a single flush or collection must not decide.
 */
public final class Trend {
  /** Most points that are compared with each other: more are thinned out evenly. */
  private static final int MAX_POINTS = 300;

  private static final int FEWEST_POINTS = 8;

  private Trend() {}

  /** A value at a time. */
  public record Point(double seconds, double value) {}

  /**
   * Growth per hour; empty when there are too few points to say.
   *
   * @param points in the order of time
   */
  public static OptionalDouble perHour(List<Point> points) {
    if (points.size() < FEWEST_POINTS) {
      return OptionalDouble.empty();
    }
    int step = Math.max(1, (points.size() + MAX_POINTS - 1) / MAX_POINTS);
    List<Point> thin = new ArrayList<>();
    for (int i = 0; i < points.size(); i += step) {
      thin.add(points.get(i));
    }
    List<Double> slopes = new ArrayList<>();
    for (int i = 0; i < thin.size(); i++) {
      for (int j = i + 1; j < thin.size(); j++) {
        double seconds = thin.get(j).seconds() - thin.get(i).seconds();
        if (seconds > 0) {
          slopes.add((thin.get(j).value() - thin.get(i).value()) / seconds);
        }
      }
    }
    Collections.sort(slopes);
    return slopes.isEmpty()
        ? OptionalDouble.empty()
        : OptionalDouble.of(slopes.get(slopes.size() / 2) * 3600);
  }
}
