package io.silkkv.raftsm.expiry;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs the steps of late sweeps and those of the others in turn. So writers do not wait for a
 * thousand shards that only scan, and an expired lock does not wait for a thousand backlogs. Holds
 * at most one step per shard. Thread-safe.
 */
public final class SweepQueue {
  private final Executor threads;

  @GuardedBy("this")
  private final Deque<Runnable> late = new ArrayDeque<>();

  @GuardedBy("this")
  private final Deque<Runnable> others = new ArrayDeque<>();

  @GuardedBy("this")
  private boolean lastWasLate;

  public SweepQueue(Executor threads) {
    this.threads = threads;
  }

  /** False when the threads are overloaded or stopped. */
  public synchronized boolean offer(Runnable step, boolean isLate) {
    Deque<Runnable> queue = isLate ? late : others;
    queue.add(step);
    try {
      threads.execute(() -> next().run());
      return true;
    } catch (RejectedExecutionException busyOrStopped) {
      queue.removeLast();
      return false;
    }
  }

  private synchronized Runnable next() {
    lastWasLate = others.isEmpty() || (!lastWasLate && !late.isEmpty());
    return (lastWasLate ? late : others).remove();
  }
}
