package io.silkkv.raftsm.runtime;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether a node has had nothing to do for a while. Its timers then fire rarely, because wake-ups
 * are most of what an idle node costs. The first work sets them back, so nothing waits for a slow
 * timer. Thread-safe; no method waits.
 */
public final class Rest {
  /** The period of a resting timer that otherwise fires ten times a second. */
  public static final Duration TICK = Duration.ofMillis(500);

  /** So many calm reviews in a row begin a rest. */
  private static final int CALM_REVIEWS = 6;

  private final AtomicBoolean resting = new AtomicBoolean();
  private final AtomicBoolean worked = new AtomicBoolean();
  private final List<Repetition> repetitions = new CopyOnWriteArrayList<>();

  /** Confined to the thread that reviews. */
  private int calmReviews;

  public boolean isResting() {
    return resting.get();
  }

  /** Work has come. Cheap enough for each call. */
  public void end() {
    if (!worked.get()) {
      worked.set(true);
      wake();
    }
  }

  /**
   * For one thread, about twice a second.
   *
   * @param calm whether nothing is under way that a timer must drive
   */
  public void review(boolean calm) {
    boolean hasWorked = worked.getAndSet(false);
    calmReviews = calm && !hasWorked ? Math.min(calmReviews + 1, CALM_REVIEWS) : 0;
    if (calmReviews == CALM_REVIEWS) {
      resting.set(true);
    }
    if (calmReviews == 0 || worked.get()) {
      wake();
    }
  }

  private void wake() {
    if (resting.compareAndSet(true, false)) {
      repetitions.forEach(each -> each.timer.execute(each::planAnew));
    }
  }

  /**
   * Runs a task again and again, until its timer ends.
   *
   * @param timer has one thread, and drops tasks after its shutdown
   * @param pause the time until the next run, which may depend on {@link #isResting}. It is asked
   *     again when a rest ends
   */
  public void repeat(ScheduledExecutorService timer, PeriodicTask task, Supplier<Duration> pause) {
    Repetition repetition = new Repetition(timer, task, pause);
    repetitions.add(repetition);
    timer.execute(repetition::planAnew);
  }

  /** Confined to its timer. */
  private static final class Repetition {
    private final ScheduledExecutorService timer;
    private final PeriodicTask task;
    private final Supplier<Duration> pause;
    private @Nullable Future<?> next;

    Repetition(ScheduledExecutorService timer, PeriodicTask task, Supplier<Duration> pause) {
      this.timer = timer;
      this.task = task;
      this.pause = pause;
    }

    void planAnew() {
      if (next != null) {

        next.cancel(false);
      }
      next = timer.schedule(this::run, pause.get().toNanos(), TimeUnit.NANOSECONDS);
    }

    private void run() {
      next = null;
      task.run();
      planAnew();
    }
  }
}
