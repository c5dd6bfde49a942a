package io.silkkv.ops.base;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.router.SuppressForbidden;
import java.time.Duration;
import java.time.InstantSource;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;

/**
 * The clocks, threads and randomness of a command that works on a destination of backups. A
 * simulation replaces them, to run several commands in any interleaving. Thread-safe.
 */
public interface CommandRuntime {
  /** This machine's wall clock, which may be wrong. */
  InstantSource clock();

  long nanoTime();

  UUID newId();

  /**
   * Runs work on a thread of its own; see {@link Task}.
   *
   * @return interrupts it
   */
  Runnable spawn(String name, Runnable work);

  /** Returns whether the event has come, in success or failure. */
  @CanIgnoreReturnValue
  boolean await(Future<?> event, Duration limit) throws InterruptedException;

  default void pause(Duration length) throws InterruptedException {
    await(new CompletableFuture<Void>(), length);
  }

  /** With real threads. */
  @SuppressForbidden(reason = "the clock by which real threads wait")
  static CommandRuntime of(InstantSource clock) {
    return of(clock, System::nanoTime);
  }

  static CommandRuntime of(InstantSource clock, LongSupplier nanoTime) {
    return new ThreadedRuntime(clock, nanoTime);
  }
}
