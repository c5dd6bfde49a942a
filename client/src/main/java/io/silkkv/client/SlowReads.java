package io.silkkv.client;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;

/**
 * Finds the reads of one kind that take longer than the recent p95. They wait in the order of their
 * start, so one timer serves them all, and none is set while there are no reads.
 *
 * <p>The estimate needs no samples. A slow read raises it by 19 steps and any other lowers it by
 * one, so it rests where one read in twenty is slow. It doubles in 75 slow reads, so that a short
 * stall does not move it far.
 *
 * <p>Confined to the I/O thread.
 */
final class SlowReads {
  /** Below it, a busy processor is the likelier cause, and a second call would add to that. */
  static final long MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Further reads are not watched. */
  private static final int MAX_WATCHED = 8192;

  private static final int STEPS_IN_ESTIMATE = 2048;
  private static final int STEPS_UP = 19;

  private final LongSupplier nanoTime;
  private final ObjLongConsumer<Runnable> timer;
  private final Consumer<Attempt> slow;
  private final ArrayDeque<Attempt> watched = new ArrayDeque<>();
  private long estimateNanos = MIN_NANOS;
  private boolean timerSet;

  /**
   * @param timer runs a task on the I/O thread after so many nanoseconds
   * @param slow called once for each slow read
   */
  SlowReads(LongSupplier nanoTime, ObjLongConsumer<Runnable> timer, Consumer<Attempt> slow) {
    this.nanoTime = nanoTime;
    this.timer = timer;
    this.slow = slow;
  }

  /** Takes an attempt that has just begun. */
  void watch(Attempt attempt) {
    dropEnded();
    if (watched.size() < MAX_WATCHED) {
      watched.add(attempt);
    }
    if (!timerSet) {
      timerSet = true;
      timer.accept(this::poll, estimateNanos);
    }
  }

  private void poll() {
    long now = nanoTime.getAsLong();
    long threshold = estimateNanos;
    for (dropEnded(); !watched.isEmpty(); dropEnded()) {
      long left = watched.element().sinceNanos() + threshold - now;
      if (left > 0) {
        timer.accept(this::poll, left);
        return;
      }
      step(STEPS_UP);
      slow.accept(watched.remove());
    }
    timerSet = false;
  }

  private void dropEnded() {
    while (!watched.isEmpty() && watched.element().hasEnded()) {
      watched.remove();
      step(-1);
    }
  }

  private void step(int steps) {
    long next = estimateNanos + steps * (estimateNanos / STEPS_IN_ESTIMATE);
    estimateNanos = Math.max(MIN_NANOS, Math.min(MAX_NANOS, next));
  }
}
