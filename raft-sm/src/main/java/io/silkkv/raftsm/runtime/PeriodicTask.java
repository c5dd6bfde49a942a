package io.silkkv.raftsm.runtime;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Work that is done again and again. An executor would never run it again after an exception, and
 * say nothing. Here a failure is logged and ends no later run. Failures in a row are logged ever
 * more rarely. Thread-safe.
 */
public final class PeriodicTask implements Runnable {
  private static final int PERSISTENT = 16;
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicTask.class);

  private final String name;
  private final Runnable work;
  private final AtomicLong failures = new AtomicLong();

  /**
   * @param name of the work, for the log, e.g. "looking for silent peers"
   */
  public PeriodicTask(String name, Runnable work) {
    this.name = name;
    this.work = work;
  }

  /** Runs it until the timer ends, first after a delay, and with a pause between two runs. */
  public void repeat(ScheduledExecutorService timer, long delayMillis, long pauseMillis) {
    var _ = timer.scheduleWithFixedDelay(this, delayMillis, pauseMillis, TimeUnit.MILLISECONDS);
  }

  /** Runs it until the timer ends, after pauses whose length is asked for each time. */
  public void repeat(ScheduledExecutorService timer, LongSupplier pauseMillis) {
    Runnable next =
        () -> {
          run();
          repeat(timer, pauseMillis);
        };
    try {
      var _ = timer.schedule(next, pauseMillis.getAsLong(), TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException ended) {
      LOG.debug("{} ends with its timer", name);
    }
  }

  @Override
  public void run() {
    try {
      work.run();
      failures.set(0);
    } catch (RuntimeException e) {
      long inARow = failures.incrementAndGet();
      if (inARow == 1) {
        LOG.error("{} failed; it is tried again", name, e);
      } else if (inARow >= PERSISTENT && Long.bitCount(inARow) == 1) {
        // Chaos runs look for these words.
        LOG.error(
            "a periodic task keeps failing: {}, {} times in a row: {}",
            name,
            inARow,
            e.toString(),
            e);
      }
    }
  }
}
