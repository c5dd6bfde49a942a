package io.silkkv.raftsm.runtime;

import io.silkkv.router.SuppressForbidden;
import java.time.Duration;
import java.time.InstantSource;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/** Real threads, and real randomness. */
record SystemPlatform(LongSupplier nanoTime) implements Platform {
  @Override
  public InstantSource wallClock() {
    return InstantSource.system();
  }

  @Override
  public UUID newId() {
    return UUID.randomUUID();
  }

  @Override
  public ScheduledExecutorService timer(String name) {
    return Threads.timer(name, 1);
  }

  @Override
  public ExecutorService pool(String name, int threads, int queued) {
    return Threads.pool(Threads.named(name), threads, queued);
  }

  @Override
  public ExecutorService onDemand(String name) {
    return Threads.onDemand(Threads.numbered(name));
  }

  @Override
  @SuppressForbidden(reason = "the one sleep, which a simulation replaces")
  public void sleep(Duration time) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(time.toNanos());
  }

  @Override
  public <T> T await(Future<T> work, Duration limit)
      throws InterruptedException, ExecutionException, TimeoutException {
    return work.get(limit.toNanos(), TimeUnit.NANOSECONDS);
  }
}
