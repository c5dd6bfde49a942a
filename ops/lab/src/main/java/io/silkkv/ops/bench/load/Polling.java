package io.silkkv.ops.bench.load;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Waiting for a system. */
public final class Polling {
  private static final double NANOS = 1e9;
  private static final double POLL_SECONDS = 0.02;

  /** Servers are asked, and their latency is being measured. */
  private static final double SEARCH_SECONDS = 0.1;

  /** Polls in a row without work that count as settled: between two jobs there is a moment. */
  private static final int QUIET_POLLS = 5;

  private Polling() {}

  /** What is waited for. */
  @FunctionalInterface
  public interface Condition {
    boolean isQuiet() throws Exception;
  }

  /** Seconds until something held and went on to; null when it did not get there. */
  public static @Nullable Double await(
      Condition condition, LongSupplier nanoClock, double limitSeconds) throws Exception {
    long began = nanoClock.getAsLong();
    long now = began;
    long quietSince = began;
    int quiet = 0;
    while (quiet < QUIET_POLLS) {
      if (condition.isQuiet()) {
        quietSince = quiet == 0 ? now : quietSince;
        quiet++;
      } else if ((now - began) / NANOS > limitSeconds) {
        return null;
      } else {
        quiet = 0;
      }
      pause(POLL_SECONDS);
      now = nanoClock.getAsLong();
    }
    return (quietSince - began) / NANOS;
  }

  /**
   * Waits until something has been found.
   *
   * @param what completes "gave up waiting for"
   * @throws OpsException when the time is over
   */
  public static <T> T find(
      String what, Supplier<Optional<T>> condition, LongSupplier nanoClock, double limitSeconds)
      throws InterruptedException {
    long began = nanoClock.getAsLong();
    while ((nanoClock.getAsLong() - began) / NANOS <= limitSeconds) {
      Optional<T> found = condition.get();
      if (found.isPresent()) {
        return found.get();
      }
      pause(SEARCH_SECONDS);
    }
    throw new OpsException(ExitCode.UNAVAILABLE, "gave up waiting for " + what);
  }

  /** A pause that an interrupt ends. */
  public static void pause(double seconds) throws InterruptedException {
    boolean _ = new CountDownLatch(1).await((long) (seconds * NANOS), TimeUnit.NANOSECONDS);
  }
}
