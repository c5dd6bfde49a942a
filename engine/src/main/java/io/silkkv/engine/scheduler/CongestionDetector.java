package io.silkkv.engine.scheduler;

import io.silkkv.engine.io.IoCounters.Direction;
import io.silkkv.engine.scheduler.CapacityEstimator.Verdict;
import java.util.concurrent.atomic.LongAdder;

/**
 * Detects congestion: requests that queue in the volume itself, which the scheduler exists to
 * avoid. A request is slow when it took {@value #TIMES_SLOWER} times what it takes on a volume at
 * rest and some milliseconds on top. The volume is congested in one direction
 *
 * <ul>
 *   <li>when one in ten requests of a window was slow, or
 *   <li>when slow requests took a quarter of the time that all requests of a second took. A thread
 *       that waits asks for nothing else meanwhile: where everybody stands still for a fifth of the
 *       time, few requests are slow.
 * </ul>
 *
 * So a pause of the process, which is short and hits few requests, is not taken for congestion. Nor
 * are waits for a processor, which {@link RunQueueDelay} takes off. What a request takes at rest is
 * learned: the least average of the last windows.
 *
 * <p>{@link #moved} is called by any thread, {@link #sample} by one.
 */
final class CongestionDetector {
  private static final int TIMES_SLOWER = 4;
  static final double SLOW_NANOS = 4e6;
  private static final int SLOW_ONE_IN = 10;
  private static final int SLOW_TIME_ONE_IN = 4;

  /** A window lasts so long, or until there are enough requests to judge. */
  private static final long WINDOW_NANOS = 100_000_000;

  private static final long ENOUGH = 20;
  private static final long SECOND = 1_000_000_000;

  /** Windows that what is normal is learned from: some seconds to a minute. */
  private static final int MEMORY = 64;

  /** Requests of one direction. */
  private static final class Side {
    private final LongAdder requests = new LongAdder();
    private final LongAdder slow = new LongAdder();
    private final LongAdder nanos = new LongAdder();

    /** Of the slow ones alone. */
    private final LongAdder nanosOfSlow = new LongAdder();

    private volatile double slowNanos = SLOW_NANOS;

    // Confined to the thread that samples.
    private long requestsBefore;
    private long slowBefore;
    private long nanosBefore;
    private long since = Long.MIN_VALUE;
    private long secondSince;
    private long secondNanosBefore;
    private long secondSlowBefore;
    private final double[] averages = new double[MEMORY];
    private long windows;

    Verdict judge(long now) {
      if (since == Long.MIN_VALUE || now < since) {
        since = now;
        secondSince = now;
        return Verdict.UNKNOWN;
      }
      long seen = requests.sum() - requestsBefore;
      boolean judges = now - since >= WINDOW_NANOS && seen >= ENOUGH;
      if (!judges && now - since < SECOND) {
        return Verdict.UNKNOWN;
      }
      long allSlow = slow.sum();
      long allNanos = nanos.sum();
      boolean waits = judges && isSecondOfWaits(now, allNanos);
      boolean slowed = waits || (allSlow - slowBefore) * SLOW_ONE_IN > seen;
      if (judges) {
        learn((double) (allNanos - nanosBefore) / seen);
      }
      requestsBefore += seen;
      slowBefore = allSlow;
      nanosBefore = allNanos;
      since = now;
      return judges ? (slowed ? Verdict.CONGESTED : Verdict.CLEAR) : Verdict.UNKNOWN;
    }

    /** Whether a second ends now that was spent on waiting for a good part. */
    private boolean isSecondOfWaits(long now, long allNanos) {
      if (now - secondSince < SECOND) {
        return false;
      }
      long ofSlow = nanosOfSlow.sum();
      boolean waits = (ofSlow - secondSlowBefore) * SLOW_TIME_ONE_IN > allNanos - secondNanosBefore;
      secondSince = now;
      secondNanosBefore = allNanos;
      secondSlowBefore = ofSlow;
      return waits;
    }

    private void learn(double average) {
      averages[(int) (windows++ % MEMORY)] = average;
      double least = average;
      for (int i = 0; i < Math.min(windows, MEMORY); i++) {
        least = Math.min(least, averages[i]);
      }
      slowNanos = SLOW_NANOS + TIMES_SLOWER * least;
    }
  }

  private final Side reads = new Side();
  private final Side writes = new Side();

  private Side side(Direction direction) {
    return direction == Direction.READ ? reads : writes;
  }

  /** A request has ended that took so long in the volume. */
  void moved(Direction direction, long nanos) {
    Side side = side(direction);
    side.requests.increment();
    side.nanos.add(nanos);
    if (nanos > side.slowNanos) {
      side.slow.increment();
      side.nanosOfSlow.add(nanos);
    }
  }

  /** What the window says that ends now; {@link Verdict#UNKNOWN} while it goes on. */
  Verdict sample(Direction direction, long now) {
    return side(direction).judge(now);
  }
}
