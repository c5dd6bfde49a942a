package io.silkkv.ops.page;

import java.util.List;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * An axis of a {@link Plot}. It reaches from its first tick to its last.
 *
 * @param labels one for each tick
 */
public record Axis(String title, boolean logarithmic, List<Double> ticks, List<String> labels) {
  private static final int MAX_STEPS = 5;

  /** From 0 to beyond the highest value, in round steps. */
  public static Axis linear(String title, DoubleStream values) {
    double highest = values.filter(value -> value > 0).max().orElse(1);
    double power = Math.pow(10, Math.floor(Math.log10(highest / MAX_STEPS)));
    double step =
        DoubleStream.of(1, 2, 5, 10)
            .map(times -> times * power)
            .filter(size -> size * MAX_STEPS >= highest)
            .min()
            .orElse(highest);
    return at(
        title,
        false,
        IntStream.rangeClosed(0, (int) Math.ceil(highest / step)).mapToDouble(i -> i * step));
  }

  /** The powers of ten around all values. */
  public static Axis decades(String title, DoubleStream values) {
    double[] powers = values.filter(value -> value > 0).map(Math::log10).toArray();
    int low = (int) Math.floor(DoubleStream.of(powers).min().orElse(0));
    int high = Math.max(low + 1, (int) Math.ceil(DoubleStream.of(powers).max().orElse(0)));
    return at(
        title, true, IntStream.rangeClosed(low, high).mapToDouble(power -> Math.pow(10, power)));
  }

  /** With a tick at each of these values. */
  public static Axis at(String title, boolean logarithmic, DoubleStream values) {
    List<Double> ticks = values.sorted().boxed().toList();
    return new Axis(
        title,
        logarithmic,
        ticks,
        ticks.stream().map(tick -> Cell.number(tick).replaceFirst("\\.0+$", "")).toList());
  }

  /** Names from the top down, whose values are their indexes. */
  public static Axis names(List<String> names) {
    List<Double> ticks = IntStream.range(0, names.size()).mapToObj(i -> (double) i).toList();
    return new Axis("", false, ticks, names);
  }

  boolean hasNames() {
    return title.isEmpty();
  }

  /** Where a value lies, from 0 to 1; NaN for one that has no place. */
  double share(double value) {
    DoubleUnaryOperator scale = logarithmic ? Math::log : DoubleUnaryOperator.identity();
    double from = scale.applyAsDouble(ticks.get(0));
    double span = scale.applyAsDouble(ticks.getLast()) - from;
    double share = (scale.applyAsDouble(value) - from) / (span == 0 ? 1 : span);
    return !Double.isFinite(share) ? Double.NaN : hasNames() ? 1 - share : share;
  }
}
