package io.silkkv.testkit.cluster;

import io.silkkv.testkit.internal.SuppressForbidden;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for what nodes do not announce. */
final class Polls {
  static final Duration LIMIT = Duration.ofMinutes(5);

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private Polls() {}

  static void until(BooleanSupplier done, Duration limit, Supplier<String> problem) {
    var _ = find(() -> Optional.of(done).filter(BooleanSupplier::getAsBoolean), limit, problem);
  }

  /**
   * @throws IllegalStateException with the problem after the limit, or after an interrupt
   */
  @SuppressForbidden
  static <T> T find(Supplier<Optional<T>> poll, Duration limit, Supplier<String> problem) {
    long began = System.nanoTime();
    Optional<T> found = poll.get();
    while (found.isEmpty()) {
      if (Duration.ofNanos(System.nanoTime() - began).compareTo(limit) > 0) {
        throw new IllegalStateException("after " + limit.toSeconds() + " s, " + problem.get());
      }
      LockSupport.parkNanos(PAUSE_NANOS);
      if (Thread.currentThread().isInterrupted()) {
        throw new IllegalStateException("interrupted while waiting for the cluster");
      }
      found = poll.get();
    }
    return found.get();
  }
}
