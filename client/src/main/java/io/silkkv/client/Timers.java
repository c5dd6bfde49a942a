package io.silkkv.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Runs tasks later, on the I/O thread. Once the client closes, each task runs at once instead, so
 * that whoever waits learns of that. Thread-safe.
 */
final class Timers {
  private final ClientLoop loop;
  private final RetryPolicy jitter;

  /** A few for each lock, lease and transaction of the application; none waits over a second. */
  @GuardedBy("this")
  private final Set<Timer> pending = new LinkedHashSet<>();

  @GuardedBy("this")
  private boolean closed;

  private final class Timer {
    private final Runnable task;

    Timer(Runnable task) {
      this.task = task;
    }

    void fire() {
      synchronized (Timers.this) {
        if (!pending.remove(this)) {
          return;
        }
      }
      task.run();
    }
  }

  Timers(ClientLoop loop, RetryPolicy jitter) {
    this.loop = loop;
    this.jitter = jitter;
  }

  void after(long nanos, Runnable task) {
    synchronized (this) {
      if (!closed) {
        Timer timer = new Timer(task);
        pending.add(timer);
        loop.schedule(timer::fire, nanos);
        return;
      }
    }
    task.run();
  }

  /** Waits for a random time that grows with the number of earlier waits, up to a limit. */
  void backOff(int earlier, long maxNanos, Runnable task) {
    // The random numbers belong to the I/O thread.
    after(0, () -> after(Math.min(jitter.jitterNanos(earlier), maxNanos), task));
  }

  void close() {
    List<Timer> early;
    synchronized (this) {
      closed = true;
      early = List.copyOf(pending);
    }
    early.forEach(Timer::fire);
  }
}
