package io.silkkv.ops.chaos.load;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Counts the calls that succeeded, and the times in which none did. Thread-safe. */
public final class SuccessTimes {

  private final LongSupplier nanoClock;
  private final long origin;

  @GuardedBy("this")
  private final List<Gap> gaps = new ArrayList<>();

  @GuardedBy("this")
  private long successes;

  @GuardedBy("this")
  private long lastSuccess;

  /** Since the start; the time in which the run is judged is no gap. */
  @GuardedBy("this")
  private long loadEnded = Long.MAX_VALUE;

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
  public SuccessTimes(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.origin = nanoClock.getAsLong();
  }

  /** The start of the run by the clock. */
  public long origin() {
    return origin;
  }

  /** An operation succeeded. */
  synchronized void done(long ended) {
    successes++;
    long at = ended - origin;
    if (at - lastSuccess >= SHORTEST_GAP) {
      gaps.add(new Gap(lastSuccess, at));
    }
    lastSuccess = Math.max(lastSuccess, at);
  }

  /** No operation follows. */
  synchronized void end() {
    loadEnded = nanoClock.getAsLong() - origin;
  }

  public synchronized long successes() {
    return successes;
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
