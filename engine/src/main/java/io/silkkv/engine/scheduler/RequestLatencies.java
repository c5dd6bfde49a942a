package io.silkkv.engine.scheduler;

import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters.Direction;
import java.util.concurrent.atomic.LongAdder;

/**
 * Compares the latency of a volume's requests with their latency at rest, to tell whether they
 * queue. Client reads, log fsyncs, background reads and background writes are each compared with
 * their own kind.
 *
 * <p>{@link #add} is called by any thread, {@link #queued} by one.
 */
final class RequestLatencies {
  /** From this mean number of requests in the volume on, it may be what holds them up. */
  private static final double BUSY = 0.5;

  /** So many times slower than at rest, requests wait for longer than they are served. */
  private static final double QUEUEING = 2;

  /** The requests that a mean needs to count as the time at rest. */
  private static final int ENOUGH = 20;

  /** The most by which that time rises with one mean. */
  private static final double DRIFT = 1.05;

  private static final class Kind {
    private final LongAdder requests = new LongAdder();
    private final LongAdder nanos = new LongAdder();

    // Confined to the thread that asks.
    private long unlearntRequests;
    private long unlearntNanos;
    private double restNanos = Double.POSITIVE_INFINITY;

    /** Returns what these requests would have taken at rest. */
    double learn(long count, long took, boolean busy) {
      unlearntRequests += count;
      unlearntNanos += took;
      if (unlearntRequests >= ENOUGH) {
        double mean = Math.max(1, (double) unlearntNanos / unlearntRequests);
        // Otherwise a long overload would become normal.
        restNanos = Math.min(mean, busy ? restNanos : restNanos * DRIFT);
        unlearntRequests = 0;
        unlearntNanos = 0;
      }
      return Double.isFinite(restNanos) ? count * restNanos : took;
    }
  }

  private final Kind[] kinds = {new Kind(), new Kind(), new Kind(), new Kind()};

  /** A request has ended that took so long in the volume. */
  void add(IoClass why, Direction direction, long nanos) {
    Kind kind = kinds[(why.isThrottled() ? 2 : 0) + (direction == Direction.READ ? 0 : 1)];
    kind.requests.increment();
    kind.nanos.add(nanos);
  }

  /** Whether requests have queued for much of the time since the last call, which took so long. */
  boolean queued(double elapsed) {
    long[] nanos = new long[kinds.length];
    double took = 0;
    for (int i = 0; i < kinds.length; i++) {
      nanos[i] = kinds[i].nanos.sumThenReset();
      took += (double) nanos[i];
    }
    double depth = took / elapsed;
    double atRest = 0;
    for (int i = 0; i < kinds.length; i++) {
      atRest += kinds[i].learn(kinds[i].requests.sumThenReset(), nanos[i], depth >= BUSY);
    }
    return depth >= BUSY && atRest > 0 && took >= QUEUEING * atRest;
  }
}
