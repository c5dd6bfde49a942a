package io.silkkv.node.platform.control;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.runtime.PeriodicTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * One job of the {@link ControlLoop}. Its steps never overlap, and each sees what the last one did.
 * A step that throws is logged and counted, and the next one runs as usual. Thread-safe; the lock
 * is a leaf.
 */
public final class Reconciler {
  private final String name;
  private final Executor thread;
  private final LongSupplier nanoTime;
  private final PeriodicTask step;
  private final AtomicLong busyNanos = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();

  /** Completed under the lock, so it is shown only as a {@link Future}. */
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** A step is asked for and has not begun. */
  @GuardedBy("this")
  private boolean wanted;

  /** A step runs, or waits for its thread. */
  @GuardedBy("this")
  private boolean busy;

  @GuardedBy("this")
  private boolean stopped;

  Reconciler(String name, Runnable step, Executor thread, LongSupplier nanoTime) {
    this.name = name;
    this.thread = thread;
    this.nanoTime = nanoTime;
    this.step = new PeriodicTask("the reconciler '" + name + "'", () -> counted(step));
  }

  /** Asks for a step that begins after this call. Requests that wait share one. Never waits. */
  public void wake() {
    synchronized (this) {
      wanted |= !stopped;
      if (busy || !wanted) {
        return;
      }
      busy = true;
    }
    submit();
  }

  /** Its period is over. A slow step is not followed by another at once. */
  void tick() {
    synchronized (this) {
      if (busy) {
        return;
      }
    }
    wake();
  }

  private void submit() {
    try {
      thread.execute(this::run);
    } catch (RejectedExecutionException loopEnded) {
      synchronized (this) {
        busy = false;
        endIfStopped();
      }
    }
  }

  private void run() {
    synchronized (this) {
      wanted = false;
    }
    try {
      step.run();
    } finally {
      if (goesOn()) {
        submit();
      }
    }
  }

  private synchronized boolean goesOn() {
    busy = wanted;
    endIfStopped();
    return busy;
  }

  private void counted(Runnable work) {
    long began = nanoTime.getAsLong();
    try {
      work.run();
    } catch (RuntimeException e) {
      failures.incrementAndGet();
      throw e;
    } finally {
      busyNanos.addAndGet(nanoTime.getAsLong() - began);
    }
  }

  /** No further step can be asked for. One that was still runs. */
  public synchronized void stop() {
    stopped = true;
    endIfStopped();
  }

  @GuardedBy("this")
  private void endIfStopped() {
    if (stopped && !busy) {
      ended.complete(null);
    }
  }

  /** Completes when it is stopped and its last step has ended. */
  public Future<Void> ended() {
    return ended;
  }

  String name() {
    return name;
  }

  double busySeconds() {
    return busyNanos.get() / 1e9;
  }

  double failures() {
    return failures.doubleValue();
  }
}
