package io.silkkv.node.platform.latency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.data.Offset.offset;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LatencyHistogramTest {
  private static final List<Double> BOUNDS =
      IntStream.range(0, LatencyHistogram.BUCKETS).mapToObj(LatencyHistogram::bound).toList();

  private final LatencyHistogram histogram = new LatencyHistogram();

  private long inBucket(double upperBoundSeconds) {
    int bucket = BOUNDS.indexOf(upperBoundSeconds);
    assertThat(bucket).as("bucket of " + upperBoundSeconds).isNotNegative();
    return histogram.counts().upTo(bucket)
        - (bucket == 0 ? 0 : histogram.counts().upTo(bucket - 1));
  }

  @Test
  void bucketsReachFromATenthOfAMillisecondToTenSeconds() {
    assertThat(BOUNDS).isSorted().hasSize(32).startsWith(0.0001, 0.00015, 0.0002, 0.0003);
    assertThat(BOUNDS).endsWith(7.0, 10.0, Double.POSITIVE_INFINITY);
  }

  @Test
  void aQuantileIsInterpolatedAmongTheTimesSinceAnEarlierCount() {
    histogram.record(0);
    LatencyHistogram.Counts before = histogram.counts();
    assertThat(before.plus(-1, before).quantile(0.99)).isNaN();

    IntStream.range(0, 98).forEach(i -> histogram.record(2_900_000));
    IntStream.range(0, 2).forEach(i -> histogram.record(TimeUnit.MINUTES.toNanos(1)));
    LatencyHistogram.Counts since = histogram.counts().plus(-1, before);

    assertThat(since.quantile(0.49)).isCloseTo(0.0025, offset(1e-9));
    assertThat(since.quantile(0.99)).isEqualTo(10);
  }

  @Test
  void aTimeFallsIntoTheFirstBucketThatHoldsIt() {
    histogram.record(0);
    histogram.record(TimeUnit.MICROSECONDS.toNanos(100));
    histogram.record(TimeUnit.MILLISECONDS.toNanos(1));
    histogram.record(TimeUnit.MILLISECONDS.toNanos(1) + 1);
    histogram.record(TimeUnit.SECONDS.toNanos(11));
    assertThat(inBucket(0.0001)).isEqualTo(2);
    assertThat(inBucket(0.001)).isEqualTo(1);
    assertThat(inBucket(0.0015)).isEqualTo(1);
    assertThat(inBucket(Double.POSITIVE_INFINITY)).isEqualTo(1);
    assertThat(histogram.counts().count()).isEqualTo(5);
    assertThat(histogram.counts().sumSeconds()).isCloseTo(11.002100001, offset(1e-9));
  }
}
