package io.silkkv.ops.local;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * Numbered puts at a steady rate, whose values follow from their keys, and which of them were
 * acknowledged. A latency counts from when its put was due, so a pause shows in full.
 */
final class DemoWrites {
  static final String PREFIX = "demo/";
  static final int VALUE_BYTES = 256;

  private static final long SECOND = 1_000_000_000;
  private static final int MAX_PER_SECOND = 2_000;
  private static final int MAX_IN_FLIGHT = 8_192;

  /** Nodes that have just started run interpreted code, and a low rate would leave it so. */
  private static final long WARM_UP_NANOS = 10 * SECOND;

  private static final int WARM_UP_IN_FLIGHT = 8;

  /** Lone puts measure the machine for so long. */
  private static final long CALIBRATION_NANOS = 2 * SECOND;

  /** What became of the puts; {@code acknowledged} holds their numbers. */
  record Outcome(int issued, BitSet acknowledged, @Nullable Throwable firstFailure) {}

  private final BiFunction<byte[], byte[], CompletableFuture<?>> put;
  private final LongSupplier nanoClock;
  private final Recorder latencies = new Recorder(3);
  private final Semaphore permits = new Semaphore(MAX_IN_FLIGHT);

  @GuardedBy("this")
  private final BitSet acknowledged = new BitSet();

  @GuardedBy("this")
  private @Nullable Throwable firstFailure;

  /** Set by any thread, read by the one that writes. */
  private volatile boolean stopped;

  /** Confined to {@link #findRate} and then to {@link #run}. */
  private int issued;

  DemoWrites(BiFunction<byte[], byte[], CompletableFuture<?>> put, LongSupplier nanoClock) {
    this.put = put;
    this.nanoClock = nanoClock;
  }

  /**
   * Puts a second that this machine carries with capacity to spare: half of what one writer
   * reaches, rounded down to tens.
   */
  int findRate() {
    long _ = putsPerSecond(WARM_UP_IN_FLIGHT, WARM_UP_NANOS);
    long half = putsPerSecond(1, CALIBRATION_NANOS) / 2;
    latencies.reset();
    return (int) Math.max(10, Math.min(MAX_PER_SECOND, half / 10 * 10));
  }

  private long putsPerSecond(int inFlight, long nanos) {
    int before = issued;
    long began = nanoClock.getAsLong();
    long now = began;
    for (; now - began < nanos; now = nanoClock.getAsLong()) {
      CompletableFuture<?>[] puts = new CompletableFuture<?>[inFlight];
      for (int i = 0; i < inFlight; i++) {
        puts[i] = issue(now);
      }
      CompletableFuture.allOf(puts).join();
    }
    return (issued - before) * SECOND / (now - began);
  }

  /**
   * Writes until {@link #stop}, then waits for the answers; the client's deadline bounds that.
   *
   * @param pause waits for about so many nanoseconds
   */
  Outcome run(int perSecond, LongConsumer pause) {
    long began = nanoClock.getAsLong();
    for (long sent = 0; !stopped; ) {
      long due = began + sent * SECOND / perSecond;
      long early = due - nanoClock.getAsLong();
      if (early > 0) {
        pause.accept(early);
      } else {
        var _ = issue(due);
        sent++;
      }
    }
    permits.acquireUninterruptibly(MAX_IN_FLIGHT);
    synchronized (this) {
      return new Outcome(issued, acknowledged, firstFailure);
    }
  }

  /** The result never fails. */
  private CompletableFuture<?> issue(long due) {
    permits.acquireUninterruptibly();
    int number = issued++;
    return put.apply((PREFIX + number).getBytes(StandardCharsets.UTF_8), value(number))
        .whenComplete((version, failure) -> answered(number, due, failure))
        .exceptionally(noted -> null);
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
    permits.release();
  }
}
