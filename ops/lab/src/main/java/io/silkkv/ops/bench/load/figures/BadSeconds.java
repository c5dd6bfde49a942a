package io.silkkv.ops.bench.load.figures;

import java.util.List;

/**
 * Which seconds of a run were bad: their p99 is over ten times that of the median second. The
 * comparison is with the run itself, so a system that is always slow has no bad seconds; its
 * percentiles show it.
 */
public final class BadSeconds {
  private static final double FACTOR = 10;

  /** Seconds from which a run's own beginning is known. */
  private static final int BEGINNING = 30;

  /** One bad second may be a pause of the JVM; most of so many in a row are not. */
  private static final int ROW = 10;

  private BadSeconds() {}

  /**
   * @param p99 per second, in any unit; NaN where nothing was due
   * @return for every second whether it was bad
   */
  public static List<Boolean> of(List<Double> p99) {
    double limit = limit(p99);
    return p99.stream().map(value -> value > limit).toList();
  }

  /**
   * How long a system held the latency that it had in its first half minute: until the first ten
   * seconds in a row of which most had a p99 over ten times that of the median second then.
   *
   * @param p99 as above
   * @return seconds; the length of the run if the system held out
   */
  public static int held(List<Double> p99) {
    double limit = limit(p99.subList(0, Math.min(BEGINNING, p99.size())));
    for (int from = 0; from + ROW <= p99.size(); from++) {
      List<Double> row = p99.subList(from, from + ROW);
      if (row.get(0) > limit && row.stream().filter(value -> value > limit).count() > ROW / 2) {
        return from;
      }
    }
    return p99.size();
  }

  /**
   * Of the bad seconds, those that the machine explains: one of its processors stood still for at
   * least half as long as the longest operation took.
   *
   * @param seconds of one operation, those in which it was due
   * @param standstills longest one in each second, in nanoseconds
   */
  public static int ofMachine(List<SecondFigures> seconds, List<Long> standstills) {
    List<Boolean> bad = of(seconds.stream().map(second -> (double) second.p99()).toList());
    int explained = 0;
    for (int i = 0; i < seconds.size(); i++) {
      SecondFigures second = seconds.get(i);
      boolean watched = second.second() < standstills.size();
      if (bad.get(i) && watched && standstills.get(second.second()) >= second.max() / 2) {
        explained++;
      }
    }
    return explained;
  }

  private static double limit(List<Double> p99) {
    double[] due =
        p99.stream()
            .mapToDouble(Double::doubleValue)
            .filter(value -> !Double.isNaN(value))
            .sorted()
            .toArray();
    // The lower one of two medians.
    return due.length == 0 ? 0 : FACTOR * due[(due.length - 1) / 2];
  }
}
