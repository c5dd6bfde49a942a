package io.silkkv.raftsm.propose;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps new entries out of the log while somebody has a {@link Lease}, and then appends them in
 * order. They count as in flight, so the limits of their proposers bound the queue.
 *
 * <p>Thread-safe. The lock is a leaf.
 */
public final class HoldingSink implements ProposalSink, AutoCloseable {
  private final ProposalSink log;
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

  public HoldingSink(ProposalSink log, ProposalThreads threads) {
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
    Lease lease = new Lease();
    synchronized (lock) {
      leases.add(lease);
      queueing = true;
    }
    try {
      threads.after(micros, lease::end);
    } catch (RejectedExecutionException shutDown) {
      lease.end();
    }
    return lease;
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
    log.append(proposal);
  }

  @Override
  public long roundTripNanos() {
    return log.roundTripNanos();
  }

  private void drain() {
    for (Proposal next = take(); next != null; next = take()) {
      try {
        log.append(next);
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
    List<Lease> open;
    synchronized (lock) {
      open = List.copyOf(leases);
    }
    open.forEach(Lease::end);
  }
}
