package io.silkkv.raftsm.ratis.transport;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Decides which of its peers' requests a replica may handle at the same time. One per group.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>All requests inside are of one term. So what one has checked about the term holds until it
 *       leaves, however long its thread stalls.
 *   <li>At most one of them may change the log or the members.
 *   <li>At most {@link #MAX_THREADS} threads are inside or wait. On a stalled disk requests block
 *       even after their connection has ended, and the leader opens new ones.
 * </ol>
 *
 * <p>Thread-safe. The lock is a leaf.
 */
final class TermGate {
  /**
   * A leader sends entries and heartbeats, those of its predecessor may not have ended yet, and two
   * candidates may ask for votes.
   */
  static final int MAX_THREADS = 8;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition left = lock.newCondition();

  /** Inside or waiting. Written under the lock, like all that follows. */
  private final AtomicInteger threads = new AtomicInteger();

  private int inside;
  private long term;
  private boolean changing;

  /** Whether no request is being handled, and so none is blocked. */
  boolean isIdle() {
    return threads.get() == 0;
  }

  /**
   * Enters, and then the caller must {@link #leave}.
   *
   * @param changes whether the request may change the log or the members
   * @return false if the others have not left within the patience, or too many wait
   */
  boolean enter(long requestTerm, boolean changes, Duration patience) {
    lock.lock();
    try {
      if (threads.get() == MAX_THREADS) {
        return false;
      }
      threads.incrementAndGet();
      if (!awaitTurn(requestTerm, changes, patience.toNanos())) {
        threads.decrementAndGet();
        return false;
      }
      inside++;
      term = requestTerm;
      changing |= changes;
      return true;
    } finally {
      lock.unlock();
    }
  }

  private boolean awaitTurn(long requestTerm, boolean changes, long nanos) {
    try {
      while (inside > 0 && (requestTerm != term || (changes && changing))) {
        if (nanos <= 0) {
          return false;
        }
        nanos = left.awaitNanos(nanos);
      }
      return true;
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * @param changes as for {@link #enter}
   */
  void leave(boolean changes) {
    lock.lock();
    try {
      threads.decrementAndGet();
      inside--;
      changing &= !changes;
      left.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
