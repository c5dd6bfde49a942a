package io.silkkv.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the application's code, which may block. One thread does so while it keeps up, because a
 * hand-off per task would cost more than the task. More join when tasks wait for a whole period.
 * Thread-safe.
 */
final class Callbacks implements Executor {
  static final int MAX_THREADS = 512;

  private static final int PERIOD_MILLIS = 5;

  /** This many waiting tasks are worth the wakeup of a further thread. */
  private static final int TASKS_PER_THREAD = 32;

  /** Runs each task on a thread of its own. */
  interface Threads extends Executor {
    /** Runs short tasks after a delay, even when the I/O thread has ended. */
    Executor delayed(long millis);

    /** From now on a thread ends as soon as it has nothing to do. */
    void keepNone();

    /** Waits for a time until its threads have ended, all but the caller. */
    void awaitEnd(long nanos) throws InterruptedException;
  }

  private final Executor soon;
  private final Runnable wake;
  private final Executor nextPeriod;
  private final Threads threads;

  /** Bounded by {@link ClientCore}, which starts no calls while it is long. */
  @GuardedBy("this")
  private final Deque<Runnable> queue = new ArrayDeque<>();

  @GuardedBy("this")
  private int running;

  @GuardedBy("this")
  private int allowed = 1;

  @GuardedBy("this")
  private long taken;

  @GuardedBy("this")
  private boolean watching;

  @GuardedBy("this")
  private boolean wakeOwed;

  /**
   * @param soon runs a task once the caller has queued all that it has, so that one wakeup serves
   *     all replies of a message
   * @param wake does what {@link #wakesLater} promises
   */
  Callbacks(Threads threads, Executor soon, Runnable wake) {
    this.threads = threads;
    this.wake = wake;
    this.soon = soon;
    this.nextPeriod = threads.delayed(PERIOD_MILLIS);
  }

  @Override
  public void execute(Runnable task) {
    add(task, false);
  }

  /** For a task that a running one may be waiting for. */
  void executeFirst(Runnable task) {
    add(task, true);
  }

  /** Up to this many threads join without waiting for a period: one for each I/O thread in use. */
  synchronized void allowThreads(int count) {
    allowed = count;
  }

  synchronized int waiting() {
    return queue.size();
  }

  /** Whether so many threads are busy that the rest are needed to end their waits. */
  synchronized boolean isSaturated() {
    return running > MAX_THREADS / 2;
  }

  /**
   * Whether more tasks wait. If so, it wakes the I/O thread when they have run, or within a period:
   * the calls that they start then travel in one message.
   */
  synchronized boolean wakesLater() {
    boolean later = watching && !queue.isEmpty();
    wakeOwed |= later;
    return later;
  }

  /** Waits until the tasks so far have run, or for a time. */
  void awaitQueued(long nanos) throws InterruptedException {
    var reached = new CountDownLatch(1);
    execute(reached::countDown);
    boolean _ = reached.await(nanos, TimeUnit.NANOSECONDS);
  }

  private void add(Runnable task, boolean first) {
    synchronized (this) {
      if (first) {
        queue.addFirst(task);
      } else {
        queue.addLast(task);
      }
      if (running > 0) {
        watch();
        if (running >= allowed || queue.size() < running * TASKS_PER_THREAD) {
          return;
        }
      }
      running++;
    }
    soon.execute(() -> threads.execute(this::drain));
  }

  private void drain() {
    for (Runnable task = next(); task != null; task = next()) {
      try {
        task.run();
      } catch (RuntimeException | Error failure) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
      }
      // An interrupt that was meant for one task must not fail the next.
      boolean _ = Thread.interrupted();
    }
    wakeIfOwed();
  }

  private void wakeIfOwed() {
    synchronized (this) {
      if (!wakeOwed) {
        return;
      }
      wakeOwed = false;
    }
    wake.run();
  }

  private synchronized @Nullable Runnable next() {
    Runnable task = queue.poll();
    if (task == null) {
      running--;
    } else {
      taken++;
    }
    return task;
  }

  @GuardedBy("this")
  private void watch() {
    if (!watching) {
      watching = true;
      long due = taken + queue.size();
      nextPeriod.execute(() -> addThreads(due));
    }
  }

  private void addThreads(long due) {
    int more;
    synchronized (this) {
      watching = false;
      more = taken >= due ? 0 : Math.min(Math.min(running, queue.size()), MAX_THREADS - running);
      running += more;
      if (!queue.isEmpty()) {
        watch();
      }
    }
    wakeIfOwed();
    for (int i = 0; i < more; i++) {
      threads.execute(this::drain);
    }
  }
}
