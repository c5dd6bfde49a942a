package io.silkkv.ops.bench.generator;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.bench.report.Metric;
import java.util.Arrays;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** What a fault did to the successes of a load. Times are nanoseconds of one clock. Thread-safe. */
final class Availability {
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int RATE_STEPS = 50;
  private static final double RATE_BACK = 0.8;

  private final long start;

  /** Successes by step of time. */
  @GuardedBy("this")
  private final int[] successes;

  @GuardedBy("this")
  private OptionalLong fault = OptionalLong.empty();

  /** The last success, the fault or the end, whichever is latest. */
  @GuardedBy("this")
  private long last;

  @GuardedBy("this")
  private long longestSilence;

  @GuardedBy("this")
  private long silenceEnd;

  /**
   * @param seconds for which the rate is known
   */
  Availability(long start, double seconds) {
    this.start = start;
    this.last = start;
    this.successes = new int[(int) Math.ceil(seconds * 1e9 / STEP_NANOS)];
  }

  synchronized void fault(long now) {
    fault = OptionalLong.of(now);
    last = now;
    longestSilence = 0;
  }

  synchronized void success(long now) {
    if (step(now) < successes.length) {
      successes[step(now)]++;
    }
    end(now);
  }

  /** Silence until the end of the load counts too. */
  synchronized void end(long now) {
    if (now - last > longestSilence) {
      longestSilence = now - last;
      silenceEnd = now;
    }
    last += Math.max(0, now - last);
  }

  /** Empty without a fault. */
  synchronized Map<Metric, Double> figures() {
    if (fault.isEmpty()) {
      return Map.of();
    }
    int struck = step(fault.getAsLong());
    // Shorter silence is what any pause of the machine looks like.
    int from = longestSilence >= SILENCE_NANOS ? step(silenceEnd) : struck;
    return Map.of(
        Metric.UNAVAILABLE_MS, longestSilence / 1e6, Metric.RATE_BACK_MS, rateBack(struck, from));
  }

  private int step(long nanos) {
    return (int) ((nanos - start) / STEP_NANOS);
  }

  /** Milliseconds from the fault, looking from another step on; NaN when it did not come back. */
  @GuardedBy("this")
  private double rateBack(int struck, int from) {
    // The start of a round is left out: the calls in flight have yet to get going.
    int settled = struck / 5;
    double wanted = RATE_BACK * RATE_STEPS * sum(settled, struck) / Math.max(1, struck - settled);
    for (int step = from; step + RATE_STEPS <= Math.min(successes.length, step(last)); step++) {
      if (sum(step, step + RATE_STEPS) >= wanted) {
        return (step - struck) * (STEP_NANOS / 1e6);
      }
    }
    return Double.NaN;
  }

  @GuardedBy("this")
  private int sum(int from, int to) {
    return Arrays.stream(successes, from, to).sum();
  }
}
