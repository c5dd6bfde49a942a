package io.silkkv.ops.bench.engine;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Waiting for an engine without work. */
final class Settling {
  private static final double NANOS = 1e9;
  private static final long POLL_MILLIS = 20;

  /** Looks in a row without work that count as settled: between two jobs there is a moment. */
  private static final int QUIET_LOOKS = 5;

  private Settling() {}

  /** What is waited for. */
  @FunctionalInterface
  interface Look {
    boolean isQuiet() throws Exception;
  }

  /** Seconds until something held and went on to; null when it did not get there. */
  static @Nullable Double await(Look look, LongSupplier nanoClock, double limitSeconds)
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

  /** Waits until what is not needed any more is gone from the disk. */
  static void awaitNoneObsolete(MeasuredEngine engine) throws Exception {
    while (engine.obsoleteBytes() > 0) {
      pause();
    }
  }

  private static void pause() throws InterruptedException {
    // Nobody counts it down: this is a pause that an interrupt ends.
    boolean unused = new CountDownLatch(1).await(POLL_MILLIS, TimeUnit.MILLISECONDS);
  }
}
