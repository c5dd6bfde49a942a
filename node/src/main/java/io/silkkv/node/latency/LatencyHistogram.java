package io.silkkv.node.latency;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.DoubleStream;

/**
 * Counts of times in fixed buckets, so that the figures of several nodes can be added up. Recording
 * allocates nothing. Thread-safe.
 */
public final class LatencyHistogram {
  private static final double[] STEPS = {1, 1.5, 2, 3, 5, 7};
  private static final int DECADES = 5;
  private static final long[] BOUNDS_NANOS = bounds();

  private final LongAdder[] counts = new LongAdder[BOUNDS_NANOS.length + 1];
  private final LongAdder nanos = new LongAdder();

  public LatencyHistogram() {
    Arrays.setAll(counts, i -> new LongAdder());
  }

  /** Six buckets per decade, from 100 us to 10 s. */
  private static long[] bounds() {
    long[] bounds = new long[DECADES * STEPS.length + 1];
    double decade = TimeUnit.MICROSECONDS.toNanos(100);
    for (int i = 0; i < bounds.length; i++) {
      bounds[i] = Math.round(decade * STEPS[i % STEPS.length]);
      if (i % STEPS.length == STEPS.length - 1) {
        decade *= 10;
      }
    }
    return bounds;
  }

  public void record(long elapsedNanos) {
    int found = Arrays.binarySearch(BOUNDS_NANOS, elapsedNanos);
    counts[found < 0 ? -found - 1 : found].increment();
    nanos.add(elapsedNanos);
  }

  /** Upper bounds of the buckets in seconds; the last is infinite. */
  public static List<Double> boundsSeconds() {
    return DoubleStream.concat(
            Arrays.stream(BOUNDS_NANOS).mapToDouble(nanos -> nanos / 1e9),
            DoubleStream.of(Double.POSITIVE_INFINITY))
        .boxed()
        .toList();
  }

  /** How many times fell into each bucket and into none below. */
  public List<Long> counts() {
    return Arrays.stream(counts).map(LongAdder::sum).toList();
  }

  /** Sum of all times in seconds. */
  public double sumSeconds() {
    return nanos.sum() / 1e9;
  }
}
