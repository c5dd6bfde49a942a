package io.silkkv.ops;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.client.AsyncKvClient;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/** Numbered puts whose values follow from their keys, and which of them were acknowledged. */
final class DemoWrites {
  static final String PREFIX = "demo/";
  static final int IN_FLIGHT = 64;
  static final int VALUE_BYTES = 256;

  /** What became of the puts; {@code acknowledged} holds their numbers. */
  record Outcome(int issued, BitSet acknowledged, @Nullable Throwable firstFailure) {}

  private final AsyncKvClient client;
  private final LongSupplier nanoClock;
  private final Recorder latencies = new Recorder(3);
  private final Semaphore room = new Semaphore(IN_FLIGHT);

  @GuardedBy("this")
  private final BitSet acknowledged = new BitSet();

  @GuardedBy("this")
  private @Nullable Throwable firstFailure;

  /** Set by any thread, read by the one that writes. */
  private volatile boolean stopped;

  DemoWrites(AsyncKvClient client, LongSupplier nanoClock) {
    this.client = client;
    this.nanoClock = nanoClock;
  }

  /** Writes until {@link #stop}, then waits for the answers; the client's deadline bounds that. */
  Outcome run() {
    int issued = 0;
    while (!stopped) {
      room.acquireUninterruptibly();
      int number = issued++;
      long began = nanoClock.getAsLong();
      var unused =
          client
              .put((PREFIX + number).getBytes(StandardCharsets.UTF_8), value(number))
              .whenComplete((version, failure) -> answered(number, began, failure));
    }
    room.acquireUninterruptibly(IN_FLIGHT);
    synchronized (this) {
      return new Outcome(issued, acknowledged, firstFailure);
    }
  }

  void stop() {
    stopped = true;
  }

  /** Nanoseconds that the puts took which were acknowledged since the last call. */
  Histogram takeLatencies() {
    return latencies.getIntervalHistogram();
  }

  static byte[] value(int number) {
    byte[] value = new byte[VALUE_BYTES];
    new SplittableRandom(number).nextBytes(value);
    return value;
  }

  /** The number of a key with the prefix, or -1 when it has none. */
  static int number(String key) {
    try {
      return Integer.parseInt(key.substring(PREFIX.length()));
    } catch (NumberFormatException foreign) {
      return -1;
    }
  }

  private synchronized void answered(int number, long began, @Nullable Throwable failure) {
    if (failure == null) {
      acknowledged.set(number);
      latencies.recordValue(nanoClock.getAsLong() - began);
    } else if (firstFailure == null) {
      firstFailure = failure;
    }
    room.release();
  }
}
