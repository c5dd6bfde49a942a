package io.silkkv.raftsm.propose;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.ProposalException;
import io.silkkv.raftsm.group.ApplyLag;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps new entries out of the log while somebody has a {@link Lease}, and then appends them in
 * order. They count as in flight, so the limits of their proposers bound the queue.
 *
 * <p>It also paces the log while followers {@linkplain ApplyLag lag}: each entry then holds the
 * next one back for as long as its bytes take at the allowed rate.
 *
 * <p>Thread-safe. The lock is a leaf.
 */
public final class HoldingSink implements ProposalSink, AutoCloseable {
  /**
   * The longest pause after an entry. More would be worse than the failover that it keeps short.
   */
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(3);

  private final ProposalSink log;
  private final LongSupplier allowedRate;
  private final Runnable askFollowers;
  private final ProposalThreads threads;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private final Set<Lease> leases = new HashSet<>();

  @GuardedBy("lock")
  private final Queue<Proposal> held = new ArrayDeque<>();

  @GuardedBy("lock")
  private boolean draining;

  /** Whether there is a lease or a drain. Written under the lock. */
  private volatile boolean queueing;

  /** Never false again. */
  private volatile boolean closed;

  /**
   * @param allowedRate see {@link ApplyLag#allowedRate}
   * @param askFollowers brings that rate up to date while no entry does; must not wait
   */
  public HoldingSink(
      ProposalSink log, LongSupplier allowedRate, Runnable askFollowers, ProposalThreads threads) {
    this.allowedRate = allowedRate;
    this.askFollowers = askFollowers;
    this.log = log;
    this.threads = threads;
  }

  /** One hold. */
  public final class Lease {
    private Lease() {}

    /** Returns whether it was in force until now. */
    @CanIgnoreReturnValue
    public boolean end() {
      synchronized (lock) {
        if (!leases.remove(this)) {
          return false;
        }
        if (draining) {
          return true;
        }
        draining = true;
      }
      try {
        // Appending may block, and all groups share the timer.
        threads.execute(HoldingSink.this::drain);
      } catch (RejectedExecutionException shutDown) {
        drain();
      }
      return true;
    }
  }

  /** Holds the entries that come after this call. The lease ends by itself at the limit. */
  public Lease hold(Duration limit) {
    int micros = Math.toIntExact(TimeUnit.MICROSECONDS.convert(limit));
    Lease lease = hold();
    after(micros, lease, lease::end);
    return lease;
  }

  private Lease hold() {
    Lease lease = new Lease();
    synchronized (lock) {
      leases.add(lease);
      queueing = true;
    }
    return lease;
  }

  private void after(int micros, Lease lease, Runnable task) {
    try {
      threads.after(micros, task);
    } catch (RejectedExecutionException shutDown) {
      lease.end();
    }
  }

  @Override
  public void append(Proposal proposal) {
    if (queueing) {
      synchronized (lock) {
        if (queueing) {
          held.add(proposal);
          return;
        }
      }
    }
    appendNow(proposal);
  }

  private void appendNow(Proposal proposal) {
    log.append(proposal);
    if (allowedRate.getAsLong() != ApplyLag.UNLIMITED) {
      pause(hold(), proposal.bytes().length, threads.now());
    }
  }

  /** Ends a lease when an entry is paid for. The rate may change meanwhile. */
  private void pause(Lease lease, int bytes, long sinceNanos) {
    long nanos = TimeUnit.SECONDS.toNanos(bytes) / Math.max(1, allowedRate.getAsLong());
    long left = Math.min(nanos, LONGEST_PAUSE.toNanos()) - (threads.now() - sinceNanos);
    int micros = (int) TimeUnit.NANOSECONDS.toMicros(Math.min(left, ApplyLag.TICK.toNanos()));
    if (micros <= 0 || closed) {
      lease.end();
      return;
    }
    if (left > ApplyLag.TICK.toNanos()) {
      askFollowers.run();
    }
    after(micros, lease, () -> pause(lease, bytes, sinceNanos));
  }

  @Override
  public long roundTripNanos() {
    return log.roundTripNanos();
  }

  private void drain() {
    for (Proposal next = take(); next != null; next = take()) {
      try {
        appendNow(next);
      } catch (RuntimeException | Error failure) {
        next.fail(
            ProposalException.unknownOutcome(
                "handing the command to the log failed; retry", null, failure));
      }
    }
  }

  /** Null ends the drain. */
  private @Nullable Proposal take() {
    synchronized (lock) {
      Proposal next = leases.isEmpty() ? held.poll() : null;
      draining = next != null;
      queueing = draining || !leases.isEmpty();
      return next;
    }
  }

  /** Ends all leases: the timer of a node that stops may not. */
  @Override
  public void close() {
    closed = true;
    List<Lease> open;
    synchronized (lock) {
      open = List.copyOf(leases);
    }
    open.forEach(Lease::end);
  }
}
