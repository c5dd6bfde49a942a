package io.silkkv.node.admission;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;

/**
 * The latencies of one kind of foreground call since the last {@link #clear}, in four buckets per
 * doubling. Any thread records; the other methods are for one thread.
 */
final class Delays {
  /** The first bucket ends a little above 2^17 ns, and the last begins near 8 s. */
  private static final int FIRST_BIT = 17;

  private static final int BUCKETS = 64;

  private final LongAdder[] totals = new LongAdder[BUCKETS];
  private final long[] cleared = new long[BUCKETS];

  Delays() {
    Arrays.setAll(totals, bucket -> new LongAdder());
  }

  void record(long nanos) {
    totals[bucket(nanos)].increment();
  }

  void clear() {
    Arrays.setAll(cleared, bucket -> totals[bucket].sum());
  }

  long count() {
    return countFrom(0);
  }

  /** Not those in the limit's own bucket. */
  long countAbove(long nanos) {
    return countFrom(bucket(nanos) + 1);
  }

  /** The latency that this share of the calls has exceeded, rounded down to its bucket. */
  long exceededBy(double share) {
    double slower = share * count();
    int bucket = BUCKETS - 1;
    for (long seen = countIn(bucket); bucket > 0 && seen <= slower; seen += countIn(bucket)) {
      bucket--;
    }
    return (4L + bucket % 4) << (FIRST_BIT - 2 + bucket / 4);
  }

  private long countFrom(int first) {
    long count = 0;
    for (int bucket = first; bucket < BUCKETS; bucket++) {
      count += countIn(bucket);
    }
    return count;
  }

  private long countIn(int bucket) {
    return totals[bucket].sum() - cleared[bucket];
  }

  private static int bucket(long nanos) {
    if (nanos < 1L << FIRST_BIT) {
      return 0;
    }
    int bit = Long.SIZE - 1 - Long.numberOfLeadingZeros(nanos);
    return Math.min(BUCKETS - 1, (bit - FIRST_BIT) * 4 + (int) ((nanos >> (bit - 2)) & 3));
  }
}
