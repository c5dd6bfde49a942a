package io.silkkv.ops.bench.load;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Waiting for a system without work. */
public final class Settling {
  private static final double NANOS = 1e9;
  private static final long POLL_MILLIS = 20;

  /** Looks in a row without work that count as settled: between two jobs there is a moment. */
  private static final int QUIET_LOOKS = 5;

  private Settling() {}

  /** What is waited for. */
  @FunctionalInterface
  public interface Look {
    boolean isQuiet() throws Exception;
  }

  /** Seconds until something held and went on to; null when it did not get there. */
  public static @Nullable Double await(Look look, LongSupplier nanoClock, double limitSeconds)
      throws Exception {
    long began = nanoClock.getAsLong();
    long now = began;
    long quietSince = began;
    int quiet = 0;
    while (quiet < QUIET_LOOKS) {
      if (look.isQuiet()) {
        quietSince = quiet == 0 ? now : quietSince;
        quiet++;
      } else if ((now - began) / NANOS > limitSeconds) {
        return null;
      } else {
        quiet = 0;
      }
      pause();
      now = nanoClock.getAsLong();
    }
    return (quietSince - began) / NANOS;
  }

  /** Waits until something holds, however long that takes. */
  public static void until(Look look) throws Exception {
    while (!look.isQuiet()) {
      pause();
    }
  }

  private static void pause() throws InterruptedException {
    // Nobody counts it down: this is a pause that an interrupt ends.
    boolean unused = new CountDownLatch(1).await(POLL_MILLIS, TimeUnit.MILLISECONDS);
  }
}
