package io.silkkv.node.recorder;

import io.silkkv.node.admission.Shed;
import io.silkkv.node.diagnosis.Figure;
import io.silkkv.node.latency.LatencyHistogram;
import io.silkkv.node.rpc.call.CallKind;
import io.silkkv.node.rpc.count.CallCounters;
import io.silkkv.v1.Interval;
import io.silkkv.v1.Reason;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Calls since the node's start.
 *
 * @param reads in each bucket of {@link LatencyHistogram}
 * @param writes the same
 */
record CallTotals(
    List<Long> reads, List<Long> writes, long failures, long shed, long stalled, long leaderless) {
  private static final List<Double> BOUNDS = LatencyHistogram.boundsSeconds();

  /** A forwarded call counts on the node that serves it. */
  static CallTotals of(CallCounters counters) {
    Long[] reads = new Long[BOUNDS.size()];
    Arrays.fill(reads, 0L);
    Long[] writes = reads.clone();
    counters
        .latencies()
        .forEach(
            (kind, histogram) -> {
              if (kind != CallKind.FORWARDED) {
                boolean write = kind == CallKind.SHORT_WRITE || kind == CallKind.LONG_WRITE;
                Long[] sums = write ? writes : reads;
                List<Long> counts = histogram.counts();
                Arrays.setAll(sums, bucket -> sums[bucket] + counts.get(bucket));
              }
            });
    return new CallTotals(
        List.of(reads),
        List.of(writes),
        Stream.of(Reason.values()).mapToLong(counters::failed).sum(),
        Stream.of(Shed.WAITING, Shed.EXPIRED, Shed.LIMIT).mapToLong(counters::shed).sum(),
        counters.shed(Shed.STALL),
        counters.leaderless());
  }

  /** Sets the rates and percentiles of the calls since an earlier count. */
  void describeSince(CallTotals before, double seconds, Interval.Builder interval) {
    long[] newReads = minus(reads, before.reads);
    long[] newWrites = minus(writes, before.writes);
    Figure.READS.set(interval, (double) Arrays.stream(newReads).sum() / seconds);
    Figure.WRITES.set(interval, (double) Arrays.stream(newWrites).sum() / seconds);
    Figure.READ_P50.set(interval, quantile(newReads, 0.5));
    Figure.READ_P99.set(interval, quantile(newReads, 0.99));
    Figure.WRITE_P50.set(interval, quantile(newWrites, 0.5));
    Figure.WRITE_P99.set(interval, quantile(newWrites, 0.99));
    Figure.FAILURES.set(interval, (double) (failures - before.failures) / seconds);
    Figure.SHED.set(interval, (double) (shed - before.shed) / seconds);
    Figure.STALLED.set(interval, (double) (stalled - before.stalled) / seconds);
    Figure.LEADERLESS.set(interval, (double) (leaderless - before.leaderless) / seconds);
  }

  private static long[] minus(List<Long> now, List<Long> before) {
    long[] counts = new long[now.size()];
    Arrays.setAll(counts, bucket -> now.get(bucket) - before.get(bucket));
    return counts;
  }

  /** Interpolated within its bucket, as Prometheus does it; NaN without a call. */
  private static double quantile(long[] counts, double part) {
    double rank = part * (double) Arrays.stream(counts).sum();
    for (int bucket = 0; bucket < counts.length; bucket++) {
      double count = (double) counts[bucket];
      if (count > 0 && rank <= count) {
        double low = bucket == 0 ? 0 : BOUNDS.get(bucket - 1);
        double high = BOUNDS.get(bucket);
        return Double.isInfinite(high) ? low : low + (high - low) * rank / count;
      }
      rank -= count;
    }
    return Double.NaN;
  }
}
