package io.silkkv.node.latency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.data.Offset.offset;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LatencyHistogramTest {
  private final LatencyHistogram histogram = new LatencyHistogram();

  private long inBucket(double upperBoundSeconds) {
    int index = LatencyHistogram.boundsSeconds().indexOf(upperBoundSeconds);
    assertThat(index).as("bucket of " + upperBoundSeconds).isNotNegative();
    return histogram.counts().get(index);
  }

  @Test
  void bucketsReachFromATenthOfAMillisecondToTenSeconds() {
    List<Double> bounds = LatencyHistogram.boundsSeconds();
    assertThat(bounds).isSorted().hasSize(32).startsWith(0.0001, 0.00015, 0.0002, 0.0003);
    assertThat(bounds).endsWith(7.0, 10.0, Double.POSITIVE_INFINITY);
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
    assertThat(histogram.counts().stream().mapToLong(Long::longValue).sum()).isEqualTo(5);
    assertThat(histogram.sumSeconds()).isCloseTo(11.002100001, offset(1e-9));
  }
}
