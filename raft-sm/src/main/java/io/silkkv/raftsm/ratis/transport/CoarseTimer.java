package io.silkkv.raftsm.ratis.transport;

import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.TimeoutExecutor;
import org.apache.ratis.util.function.CheckedRunnable;

/**
 * Rounds timeouts up to a common tick. Ratis never cancels the timeout of a request to a follower,
 * so each would wake the timer's thread by itself. Thread-safe.
 *
 * @param clock that of the timer, which is the wall clock
 */
record CoarseTimer(TimeoutExecutor timer, InstantSource clock) implements TimeoutExecutor {
  static final long TICK_MILLIS = 100;

  @Override
  public <T extends Throwable> void onTimeout(
      TimeDuration timeout, CheckedRunnable<T> task, Consumer<T> errorHandler) {
    long millis = timeout.toLong(TimeUnit.MILLISECONDS);
    long toTick = Math.floorMod(-(clock.millis() + millis), TICK_MILLIS);
    timer.onTimeout(
        TimeDuration.valueOf(millis + toTick, TimeUnit.MILLISECONDS), task, errorHandler);
  }

  @Override
  public int getTaskCount() {
    return timer.getTaskCount();
  }
}
