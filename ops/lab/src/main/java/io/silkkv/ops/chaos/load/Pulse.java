package io.silkkv.ops.chaos.load;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;

/**
 * Counts what workers did, second by second, and for how long nothing succeeded. Bounded: 24 bytes
 * per second of the run. Thread-safe.
 */
public final class Pulse {
  private static final long SLOWEST_MICROS = TimeUnit.MINUTES.toMicros(1);
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  private final LongSupplier nanoClock;
  private final long origin;

  @GuardedBy("this")
  private final List<Second> seconds = new ArrayList<>();

  @GuardedBy("this")
  private final List<Gap> gaps = new ArrayList<>();

  @GuardedBy("this")
  private final Histogram now = new Histogram(SLOWEST_MICROS, 2);

  @GuardedBy("this")
  private long failures;

  @GuardedBy("this")
  private long open;

  @GuardedBy("this")
  private long lastSuccess;

  /** Since the start; the time in which the run is judged is no gap. */
  @GuardedBy("this")
  private long loadEnded = Long.MAX_VALUE;

  /**
   * One second of the run.
   *
   * @param done operations that succeeded
   * @param failed operations that failed for certain, and reads without an answer
   * @param unknown writes with an unknown outcome
   * @param p50 median latency of the successes in microseconds; NaN without any
   * @param p99 99th percentile of it
   */
  public record Second(long done, long failed, long unknown, double p50, double p99) {}

  /**
   * A time without any success.
   *
   * @param from nanoseconds since the start of the run
   * @param to nanoseconds since the start of the run
   */
  public record Gap(long from, long to) {
    /** Its length. */
    public double seconds() {
      return (to - from) / 1e9;
    }
  }

  /** A quarter of a second: shorter ones are what a busy machine has anyway. */
  private static final long SHORTEST_GAP = TimeUnit.MILLISECONDS.toNanos(250);

  /** Starts now. */
  public Pulse(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.origin = nanoClock.getAsLong();
  }

  /** The start of the run by the clock. */
  public long origin() {
    return origin;
  }

  /** An operation succeeded. */
  synchronized void done(long called, long ended) {
    advance(ended);
    now.recordValue(Math.min(SLOWEST_MICROS, Math.max(0, (ended - called) / 1000)));
    long at = ended - origin;
    if (at - lastSuccess >= SHORTEST_GAP) {
      gaps.add(new Gap(lastSuccess, at));
    }
    lastSuccess = Math.max(lastSuccess, at);
  }

  /** An operation failed. */
  synchronized void failed(long ended, boolean unknown) {
    advance(ended);
    if (unknown) {
      open++;
    } else {
      failures++;
    }
  }

  /** No operation follows. */
  synchronized void end() {
    loadEnded = nanoClock.getAsLong() - origin;
  }

  /** Closes the seconds that are over. */
  @GuardedBy("this")
  private void advance(long at) {
    while (at - origin >= (seconds.size() + 1) * SECOND) {
      boolean any = now.getTotalCount() > 0;
      seconds.add(
          new Second(
              now.getTotalCount(),
              failures,
              open,
              any ? now.getValueAtPercentile(50) : Double.NaN,
              any ? now.getValueAtPercentile(99) : Double.NaN));
      now.reset();
      failures = 0;
      open = 0;
    }
  }

  /** All seconds that are over. */
  public synchronized List<Second> seconds() {
    advance(nanoClock.getAsLong());
    return List.copyOf(seconds);
  }

  /** All times of a quarter of a second and more without a success. */
  public synchronized List<Gap> gaps() {
    List<Gap> all = new ArrayList<>(gaps);
    long at = Math.min(loadEnded, nanoClock.getAsLong() - origin);
    if (at - lastSuccess >= SHORTEST_GAP) {
      all.add(new Gap(lastSuccess, at));
    }
    return all;
  }
}
