package io.silkkv.ops.bench.report;

import io.silkkv.ops.page.Seconds;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the replicas of a cluster had left to do at the end of each second of a round.
 *
 * @param peakSeconds the round's first seconds; the others are its valley
 * @param debt bytes that compaction had to write, by node; NaN while a node did not answer
 * @param levelZero bytes on level 0, likewise
 */
public record Backlog(
    int peakSeconds, Map<String, List<Double>> debt, Map<String, List<Double>> levelZero) {
  /** Of a system that does not tell. */
  public static final Backlog UNKNOWN = new Backlog(0, Map.of(), Map.of());

  private static final double LEVEL_FACTOR = 1.05;

  public Backlog {
    debt = Collections.unmodifiableMap(new TreeMap<>(debt));
    levelZero = Collections.unmodifiableMap(new TreeMap<>(levelZero));
  }

  /** At the end of the peak, and of the round. */
  public Map<Metric, Double> figures() {
    return Map.of(
        Metric.DEBT_BYTES_PEAK, largest(debt, peakSeconds),
        Metric.DEBT_BYTES_END, largest(debt, seconds()),
        Metric.LEVEL0_BYTES_PEAK, largest(levelZero, peakSeconds),
        Metric.LEVEL0_BYTES_END, largest(levelZero, seconds()));
  }

  /**
   * Whether the last of these rounds had a clearly higher backlog than all before it. The backlog
   * is a sawtooth, so only its tops compare.
   */
  public static boolean isRising(List<Backlog> rounds) {
    return endsHigher(rounds.stream().map(Backlog::highest).toList());
  }

  /** Whether the last figure is clearly above all before it. */
  public static boolean endsHigher(List<Double> figures) {
    int last = figures.size() - 1;
    return last > 0
        && figures.get(last)
            > LEVEL_FACTOR * figures.subList(0, last).stream().reduce(Double.NaN, Seconds::larger);
  }

  private double highest() {
    return debt.values().stream().flatMap(List::stream).reduce(Double.NaN, Seconds::larger);
  }

  boolean isKnown() {
    return !debt.isEmpty();
  }

  /** Length of the round. */
  int seconds() {
    return debt.values().stream().mapToInt(List::size).max().orElse(0);
  }

  /** The largest node's value after so many seconds; NaN when none is known. */
  static double largest(Map<String, List<Double>> nodes, int seconds) {
    return nodes.values().stream()
        .filter(values -> seconds >= 1 && seconds <= values.size())
        .map(values -> values.get(seconds - 1))
        .reduce(Double.NaN, Seconds::larger);
  }
}
