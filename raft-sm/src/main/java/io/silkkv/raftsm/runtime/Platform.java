package io.silkkv.raftsm.runtime;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.time.Duration;
import java.time.InstantSource;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * The threads, clocks and randomness of a node. Code that takes them from here, and from nowhere
 * else, also runs in a simulation: on one thread, in virtual time, by a seed. Thread-safe.
 */
public interface Platform {
  /** That of this process, but for its monotonic clock. */
  static Platform system(LongSupplier nanoTime) {
    return new SystemPlatform(nanoTime);
  }

  /** A clock that never goes back, in nanoseconds. */
  LongSupplier nanoTime();

  InstantSource wallClock();

  /** A random id that no other node or process makes. */
  UUID newId();

  /** After its shutdown it drops new tasks, and those that are not due. */
  ScheduledExecutorService timer(String name);

  /** Its threads end when idle. It rejects a task while so many wait. */
  ExecutorService pool(String name, int threads, int queued);

  /** As many threads as tasks run at once. The owner must bound those. */
  ExecutorService onDemand(String name);

  /** Blocks a thread of a pool, until that is shut down at the latest. */
  void sleep(Duration time) throws InterruptedException;

  /** Blocks a thread of a pool, as {@link Future#get(long, TimeUnit)} does. */
  @CanIgnoreReturnValue
  <T> T await(Future<T> work, Duration limit)
      throws InterruptedException, ExecutionException, TimeoutException;
}
