package io.silkkv.node.platform.latency;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts of times in fixed buckets, so that the histograms of several nodes can be added up.
 * Recording allocates nothing. Thread-safe.
 */
public final class LatencyHistogram {
  private static final double[] STEPS = {1, 1.5, 2, 3, 5, 7};
  private static final int DECADES = 5;
  private static final long[] BOUNDS_NANOS = bounds();

  public static final int BUCKETS = BOUNDS_NANOS.length + 1;

  private final LongAdder[] counts = new LongAdder[BUCKETS];
  private final LongAdder nanos = new LongAdder();

  /** A late write of older counts only makes the next reader count again. */
  private volatile Counts last = Counts.NONE;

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

  /** The upper bound of a bucket in seconds; that of the last is infinite. */
  public static double bound(int bucket) {
    return bucket < BOUNDS_NANOS.length ? BOUNDS_NANOS[bucket] / 1e9 : Double.POSITIVE_INFINITY;
  }

  /** All times so far. Any new time changes the sum or the first bucket, so none costs little. */
  public Counts counts() {
    Counts known = last;
    long sum = nanos.sum();
    if (sum != known.nanos || counts[0].sum() != known.upTo[0]) {
      long[] upTo = new long[BUCKETS];
      Arrays.setAll(upTo, bucket -> counts[bucket].sum() + (bucket == 0 ? 0 : upTo[bucket - 1]));
      known = new Counts(upTo, sum);
      last = known;
    }
    return known;
  }

  /** The times of a histogram at one moment. Immutable. */
  public static final class Counts {
    public static final Counts NONE = new Counts(new long[BUCKETS], 0);

    private final long[] upTo;
    private final long nanos;

    private Counts(long[] upTo, long nanos) {
      this.upTo = upTo;
      this.nanos = nanos;
    }

    /** Those in a bucket and in all below it. */
    public long upTo(int bucket) {
      return upTo[bucket];
    }

    public long count() {
      return upTo[BUCKETS - 1];
    }

    public double sumSeconds() {
      return nanos / 1e9;
    }

    /** With those of another one added so many times; -1 takes them out. */
    public Counts plus(int times, Counts other) {
      long[] sums = new long[BUCKETS];
      Arrays.setAll(sums, bucket -> upTo[bucket] + times * other.upTo[bucket]);
      return new Counts(sums, nanos + times * other.nanos);
    }

    /** In seconds, interpolated within its bucket as Prometheus does it; NaN without a time. */
    public double quantile(double part) {
      double rank = part * (double) count();
      int bucket = 0;
      while (upTo[bucket] < rank) {
        bucket++;
      }
      long below = bucket == 0 ? 0 : upTo[bucket - 1];
      double low = bucket == 0 ? 0 : bound(bucket - 1);
      double high = bucket == BUCKETS - 1 ? low : bound(bucket);
      return low + (high - low) * (rank - (double) below) / (double) (upTo[bucket] - below);
    }
  }
}
