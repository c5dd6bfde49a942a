package io.silkkv.ops.bench.load;

import java.util.NavigableMap;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.PackedHistogram;

/**
 * The seconds of one kind of operation, for the worst p99 of any {@value #SECONDS} in a row. Keeps
 * a few KiB of each, exact to 1 %. Not thread-safe.
 */
public final class Windows {
  public static final int SECONDS = 10;
  private static final int DIGITS = 2;

  private final NavigableMap<Integer, PackedHistogram> seconds = new TreeMap<>();

  void add(int second, Histogram latencies) {
    seconds.computeIfAbsent(second, _ -> new PackedHistogram(DIGITS)).add(latencies);
  }

  /** A shorter run is one window; 0 without operations. */
  long worstP99() {
    long worst = 0;
    int lastStart = seconds.isEmpty() ? -1 : Math.max(0, seconds.lastKey() - SECONDS + 1);
    for (int start = 0; start <= lastStart; start++) {
      Histogram window = new Histogram(DIGITS);
      seconds.subMap(start, start + SECONDS).values().forEach(window::add);
      worst = Math.max(worst, window.getValueAtPercentile(99));
    }
    return worst;
  }
}
