package io.silkkv.ops.backup.store;

import io.silkkv.router.Plural;
import io.silkkv.router.pace.Backoff;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Retries the requests to one store while it has an outage. A store that has never answered gets no
 * retries, since its address may be wrong. Nor does one that has exceeded the timeout, so that a
 * command which fails does not wait again to clean up. Thread-safe.
 */
public final class StoreRetries {
  /** For commands without a deadline. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(2);

  private static final Backoff PAUSES = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5));

  private final Duration timeout;
  private final LongSupplier nanoTime;
  private final LongConsumer pauseNanos;
  private final Consumer<String> notices;

  /** Written by every request. */
  private volatile boolean worthWaitingFor;

  /** A request that may be sent more than once. */
  interface Attempt<T> {
    T run() throws IOException;
  }

  /**
   * @param timeout for each request, from its first failure
   * @param notices notified once for each request that is repeated; from any thread
   */
  public StoreRetries(Duration timeout, LongSupplier nanoTime, Consumer<String> notices) {
    this(timeout, nanoTime, LockSupport::parkNanos, notices);
  }

  StoreRetries(
      Duration timeout, LongSupplier nanoTime, LongConsumer pauseNanos, Consumer<String> notices) {
    this.timeout = timeout;
    this.nanoTime = nanoTime;
    this.pauseNanos = pauseNanos;
    this.notices = notices;
  }

  <T> T call(Attempt<T> attempt) throws IOException {
    long firstFailure = 0;
    for (int attempts = 1; ; attempts++) {
      try {
        T result = attempt.run();
        worthWaitingFor = true;
        return result;
      } catch (OutageException e) {
        if (Thread.currentThread().isInterrupted()) {
          throw new InterruptedIOException("interrupted");
        }
        long now = nanoTime.getAsLong();
        firstFailure = attempts == 1 ? now : firstFailure;
        if (!worthWaitingFor || now - firstFailure >= timeout.toNanos()) {
          worthWaitingFor = false;
          throw attempts == 1
              ? e
              : new OutageException(
                  e.getMessage() + "; gave up after " + Plural.of(attempts, "try", "tries"), e);
        }
        if (attempts == 1) {
          notices.accept(e.getMessage() + "; trying again for " + timeout.toSeconds() + " s");
        }
        pauseNanos.accept(PAUSES.after(attempts).toNanos());
      }
    }
  }
}
