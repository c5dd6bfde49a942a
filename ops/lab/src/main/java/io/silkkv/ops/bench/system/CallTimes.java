package io.silkkv.ops.bench.system;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The nodes' own histogram of the writes that they have admitted, each attempt for itself.
 *
 * @param atMost by a number of seconds, the writes that took no longer
 */
public record CallTimes(NavigableMap<Double, Double> atMost) {
  public static final CallTimes NONE = new CallTimes(new TreeMap<>());

  private static final Pattern BUCKET =
      Pattern.compile(
          "silkkv_call_seconds_bucket\\{class=\"(?:short|long)_write\",le=\"([^\"]+)\"\\} (\\S+)");

  /** Adds up all such buckets in the text of any number of {@code /metrics}. */
  static CallTimes ofWrites(String metrics) {
    NavigableMap<Double, Double> atMost = new TreeMap<>();
    for (Matcher bucket = BUCKET.matcher(metrics); bucket.find(); ) {
      atMost.merge(
          Double.valueOf(bucket.group(1).replace("Inf", "Infinity")),
          Double.valueOf(bucket.group(2)),
          Double::sum);
    }
    return new CallTimes(atMost);
  }

  /** Without the writes of an earlier sample. */
  public CallTimes since(CallTimes before) {
    NavigableMap<Double, Double> more = new TreeMap<>(atMost);
    more.replaceAll((bound, count) -> count - before.atMost.getOrDefault(bound, 0.0));
    return new CallTimes(more);
  }

  /** The upper bound of the bucket that holds the p99; NaN without writes, or beyond all bounds. */
  public double p99Seconds() {
    double all = atMost.isEmpty() ? 0 : atMost.lastEntry().getValue();
    return atMost.entrySet().stream()
        .filter(bucket -> all > 0 && bucket.getValue() >= 0.99 * all)
        .mapToDouble(Map.Entry::getKey)
        .filter(Double::isFinite)
        .findFirst()
        .orElse(Double.NaN);
  }
}
