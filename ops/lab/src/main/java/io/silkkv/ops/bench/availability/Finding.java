package io.silkkv.ops.bench.availability;

import io.silkkv.ops.page.Figure;
import java.util.List;

/**
 * One figure of a step, over all its repetitions.
 *
 * @param step what was done to the cluster
 * @param figure what was measured, with its unit
 * @param value what the limit is about; NaN when it could not be measured, which misses a limit
 * @param limit most that the value may be; NaN for a figure without a limit
 * @param strict whether the value must be below the limit, not at it
 * @param all every repetition, in order
 */
record Finding(
    String step, String figure, double value, double limit, boolean strict, List<Double> all) {
  Finding {
    all = List.copyOf(all);
  }

  /** The median, with a limit that it has to be under. */
  static Finding median(String step, String figure, List<Double> all, double limit) {
    return new Finding(step, figure + " p50", Figure.median(all).value(), limit, true, all);
  }

  /** The largest value, with a limit that it must not exceed. */
  static Finding most(String step, String figure, List<Double> all, double limit) {
    return most(step, figure, all, limit, false);
  }

  /** The largest value, with a limit that it has to be under. */
  static Finding mostUnder(String step, String figure, List<Double> all, double limit) {
    return most(step, figure, all, limit, true);
  }

  private static Finding most(
      String step, String figure, List<Double> all, double limit, boolean strict) {
    double most = all.stream().reduce(Double.NEGATIVE_INFINITY, Math::max);
    return new Finding(step, figure + " max", most, limit, strict, all);
  }

  /** The largest value; nothing is asked of it. */
  static Finding info(String step, String figure, List<Double> all) {
    return most(step, figure, all, Double.NaN);
  }

  boolean limited() {
    return !Double.isNaN(limit);
  }

  boolean met() {
    return !limited() || (strict ? value < limit : value <= limit);
  }
}
