package io.silkkv.raftsm.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Opens once. Unlike with a future, a waiter can leave: a lock may stay for as long as a group
 * lacks its majority. Thread-safe; the monitor is a leaf.
 */
public final class Latch {
  @GuardedBy("this")
  private boolean open;

  @GuardedBy("this")
  private final Set<Runnable> waiters = new LinkedHashSet<>();

  /** Runs a task when it opens, or now. It may run while an entry is applied, so must be short. */
  public void whenOpen(Runnable waiter) {
    synchronized (this) {
      if (!open) {
        waiters.add(waiter);
        return;
      }
    }
    waiter.run();
  }

  public synchronized void leave(Runnable waiter) {
    waiters.remove(waiter);
  }

  public void open() {
    List<Runnable> due;
    synchronized (this) {
      open = true;
      due = List.copyOf(waiters);
      waiters.clear();
    }
    due.forEach(Runnable::run);
  }
}
