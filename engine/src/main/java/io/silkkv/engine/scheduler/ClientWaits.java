package io.silkkv.engine.scheduler;

import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Sees for which part of the time the I/O that clients wait for, log fsyncs and reads, is held up.
 * Time counts and not requests: one slow fsync delays every write that arrives meanwhile.
 *
 * <p>{@link #synced} and {@link #read} are called by any thread, {@link #look} by one.
 */
final class ClientWaits {
  private static final long WINDOW_NANOS = 500_000_000;

  /** A request is held up beyond this multiple of the median, and some time on top. */
  private static final double TIMES_MEDIAN = 3;

  private static final double SLACK_NANOS = 2e6;

  /** Per look; so the median follows the load within seconds, but no single stall. */
  private static final double MEDIAN_STEP = 1.01;

  /**
   * What clients met in one window.
   *
   * @param requests that ended in it
   * @param heldUp part of the time, 0 to 1
   */
  record Window(long requests, double heldUp) {}

  private static final class Kind {
    private final LongAdder requests = new LongAdder();
    private final LongAdder nanos = new LongAdder();
    private final LongAdder heldNanos = new LongAdder();

    /** Requests above the median, less those below. */
    private final LongAdder balance = new LongAdder();

    /** Written by the thread that looks. */
    private volatile double median = 1e6;

    void ended(long took) {
      double usual = median;
      requests.increment();
      nanos.add(took);
      balance.add(took > usual ? 1 : -1);
      long held = took - (long) (TIMES_MEDIAN * usual + SLACK_NANOS);
      if (held > 0) {
        heldNanos.add(held);
      }
    }

    void followMedian() {
      median = Math.max(1, median * Math.pow(MEDIAN_STEP, Long.signum(balance.sumThenReset())));
    }

    /** Requests side by side can take more time together than the window has. */
    double heldUp(long elapsed) {
      long held = heldNanos.sumThenReset();
      return Math.min(1, (double) held / Math.max(elapsed, nanos.sumThenReset()));
    }
  }

  private final LongAdder total = new LongAdder();
  private final Kind syncs = new Kind();
  private final Kind reads = new Kind();

  /** Confined to the thread that looks. */
  private long since;

  ClientWaits(long now) {
    this.since = now;
  }

  void synced(long nanos) {
    total.increment();
    syncs.ended(nanos);
  }

  void read(long nanos) {
    total.increment();
    reads.ended(nanos);
  }

  /** Fsyncs and reads since the start. */
  long total() {
    return total.sum();
  }

  /** The window that ends now; null while it goes on. */
  @Nullable Window look(long now) {
    syncs.followMedian();
    reads.followMedian();
    long elapsed = now - since;
    if (elapsed >= 0 && elapsed < WINDOW_NANOS) {
      return null;
    }
    since = now;
    long length = Math.max(WINDOW_NANOS, elapsed);
    return new Window(
        syncs.requests.sumThenReset() + reads.requests.sumThenReset(),
        Math.max(syncs.heldUp(length), reads.heldUp(length)));
  }
}
