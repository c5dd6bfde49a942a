package io.silkkv.ops.page;

import java.util.List;

/**
 * One statistic over the rounds of a run.
 *
 * @param value the median round's, or the sum where rounds are added up; NaN when it was not
 *     measured
 * @param min the smallest round's
 * @param max the largest round's
 */
public record Statistic(double value, double min, double max) {
  /** What was not measured. */
  public static final Statistic UNKNOWN = new Statistic(Double.NaN, Double.NaN, Double.NaN);

  /** A statistic of one round. */
  public static Statistic of(double value) {
    return new Statistic(value, value, value);
  }

  /** Median and range; rounds without the statistic (NaN) do not count. */
  public static Statistic median(List<Double> rounds) {
    double[] sorted = known(rounds);
    if (sorted.length == 0) {
      return UNKNOWN;
    }
    return new Statistic(middle(sorted), sorted[0], sorted[sorted.length - 1]);
  }

  /** Sum and range; rounds without the statistic (NaN) do not count. */
  public static Statistic sum(List<Double> rounds) {
    double[] sorted = known(rounds);
    if (sorted.length == 0) {
      return UNKNOWN;
    }
    double sum = 0;
    for (double value : sorted) {
      sum += value;
    }
    return new Statistic(sum, sorted[0], sorted[sorted.length - 1]);
  }

  /** Mean and range; rounds without the statistic (NaN) do not count. */
  public static Statistic mean(List<Double> rounds) {
    Statistic all = sum(rounds);
    return new Statistic(all.value / known(rounds).length, all.min, all.max);
  }

  /** The largest, and the range; rounds without the statistic (NaN) do not count. */
  public static Statistic worst(List<Double> rounds) {
    Statistic all = median(rounds);
    return new Statistic(all.max, all.min, all.max);
  }

  public boolean isKnown() {
    return !Double.isNaN(value);
  }

  /** Whether the ranges have a value in common, in which case the difference says little. */
  public boolean overlaps(Statistic other) {
    return min <= other.max && other.min <= max;
  }

  /** The middle value; of an even number of values, the mean of the middle two. */
  private static double middle(double[] sorted) {
    int half = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[half] : (sorted[half - 1] + sorted[half]) / 2;
  }

  private static double[] known(List<Double> values) {
    return values.stream()
        .mapToDouble(Double::doubleValue)
        .filter(value -> !Double.isNaN(value))
        .sorted()
        .toArray();
  }
}
