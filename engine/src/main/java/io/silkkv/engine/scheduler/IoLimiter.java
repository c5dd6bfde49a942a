package io.silkkv.engine.scheduler;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.IoStatistics;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters.Direction;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The rate limiter: blocks threads until a {@link TokenPolicy} grants what they ask for. A thread
 * waits no longer than until its request is due, and then grants what is due to all; it is woken
 * earlier when its request was granted by another, when rates change, and on close. Whether its job
 * should stop is polled now and then, and at once after {@link #wakeStopped}. Thread-safe; its lock
 * is a leaf and not held while bytes move.
 */
final class IoLimiter<L extends TokenPolicy> implements AutoCloseable {
  /** Timers are not finer than this; it also bounds how often a thread polls. */
  private static final long MIN_WAIT_NANOS = 20_000;

  private final LongSupplier nanoTime;
  private final long pollNanos;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final L policy;

  private final boolean limitsReads;

  @GuardedBy("lock")
  private final Map<IoClass, Tally> tallies = new EnumMap<>(IoClass.class);

  @GuardedBy("lock")
  private boolean closed;

  /** What happened to the requests of a class since the start. */
  private static final class Tally {
    long bytes;
    long requests;
    long waits;
    long waitedNanos;
  }

  /**
   * @param nanoTime a clock that never goes back, in nanoseconds
   * @param pollNanos how often a thread that waits checks whether its job should stop
   */
  IoLimiter(L policy, LongSupplier nanoTime, long pollNanos) {
    this.policy = policy;
    this.pollNanos = pollNanos;
    this.limitsReads = policy.limitsReads();
    this.nanoTime = nanoTime;
    lock.lock();
    try {
      for (IoClass why : IoClass.values()) {
        if (why.isThrottled()) {
          tallies.put(why, new Tally());
        }
      }
    } finally {
      lock.unlock();
    }
  }

  boolean limitsReads() {
    return limitsReads;
  }

  /**
   * Waits until bytes may move. Returns at once when the job should stop or after {@link #close}:
   * then it does not matter any more. An interrupt does not end the wait; the thread keeps it.
   *
   * @param why a throttled class
   * @param direction which way they go
   * @param bytes 1 to {@link IoRequest#MAX_BYTES}
   * @param cpuNanos processor time that the job has used since its last request
   * @param job what they are a part of, if known
   */
  void acquire(IoClass why, Direction direction, int bytes, long cpuNanos, @Nullable IoJob job) {
    boolean interrupted;
    lock.lock();
    try {
      Condition wake = lock.newCondition();
      interrupted = await(new IoRequest(why, direction, bytes, cpuNanos, job, wake), bytes, wake);
    } finally {
      lock.unlock();
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Whether the thread was interrupted meanwhile. */
  @GuardedBy("lock")
  private boolean await(IoRequest request, int bytes, Condition wake) {
    boolean interrupted = false;
    long askedAt = nanoTime.getAsLong();
    long now = askedAt;
    boolean waits;
    try {
      policy.add(request, now);
      policy.advance(now);
      waits = !request.granted();
      while (!request.granted() && !closed && !request.stopped()) {
        long nanos = Math.min(policy.nanosUntilDue(request, now), pollNanos);
        try {
          var _ = wake.awaitNanos(Math.max(MIN_WAIT_NANOS, nanos));
        } catch (InterruptedException e) {
          interrupted = true;
        }
        now = nanoTime.getAsLong();
        policy.advance(now);
      }
    } finally {
      if (!request.granted()) {
        // Also when something failed on the way: a request without a thread would block its class.
        policy.remove(request);
        policy.recheckAll();
      }
    }
    count(request.why(), bytes - request.ungranted(), waits, now - askedAt);
    return interrupted;
  }

  @GuardedBy("lock")
  private void count(IoClass why, int granted, boolean waited, long nanos) {
    Tally tally = tally(why);
    tally.bytes += granted;
    tally.requests++;
    if (waited) {
      tally.waits++;
      tally.waitedNanos += nanos;
    }
  }

  @GuardedBy("lock")
  private Tally tally(IoClass why) {
    Tally tally = tallies.get(why);
    if (tally == null) {
      throw new IllegalArgumentException(why + " is never throttled");
    }
    return tally;
  }

  /**
   * Changes the policy, grants what is due after that, and wakes all waiters.
   *
   * @param change gets the policy and the time; must not wait
   */
  void update(ObjLongConsumer<L> change) {
    lock.lock();
    try {
      long now = nanoTime.getAsLong();
      change.accept(policy, now);
      policy.advance(now);
      policy.recheckAll();
    } finally {
      lock.unlock();
    }
  }

  /** Lets the threads of jobs that should stop go on. */
  void wakeStopped() {
    lock.lock();
    try {
      policy.recheckAll();
    } finally {
      lock.unlock();
    }
  }

  /** Bytes per second that all classes share now. */
  long ratePerSecond() {
    lock.lock();
    try {
      return policy.ratePerSecond();
    } finally {
      lock.unlock();
    }
  }

  /** What the requests of each throttled class got and waited for so far. */
  List<IoStatistics.Requests> statistics() {
    lock.lock();
    try {
      List<IoStatistics.Requests> statistics = new ArrayList<>();
      tallies.forEach((why, tally) ->
          statistics.add(
              new IoStatistics.Requests(
                  why,
                  tally.requests,
                  tally.bytes,
                  tally.waits,
                  tally.waitedNanos,
                  policy.waiting(why))));
      return statistics;
    } finally {
      lock.unlock();
    }
  }

  /** Ends all waits, also those that would begin later. Idempotent. */
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      policy.recheckAll();
    } finally {
      lock.unlock();
    }
  }
}
