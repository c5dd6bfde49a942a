package io.silkkv.ops.bench.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.ops.bench.load.Pacer;
import io.silkkv.ops.bench.load.ParkingPacer;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.HdrHistogram.Recorder;

/** Gets and puts in turn, at a fixed rate. Latency counts from when a call was due. Thread-safe. */
final class LiveLoad implements AutoCloseable {
  private static final int KEYS = 10_000;
  private static final int VALUE_BYTES = 256;

  /** The 99th percentiles, and how many calls failed. */
  record Tail(double getMillis, double putMillis, long failed) {}

  private final AsyncKvClient client;
  private final long periodNanos;
  private final LongSupplier nanoClock;
  private final Recorder gets = new Recorder(3);
  private final Recorder puts = new Recorder(3);
  private final AtomicLong failed = new AtomicLong();
  private final Thread caller = new Thread(this::call, "live-load");

  LiveLoad(AsyncKvClient client, int callsPerSecond, LongSupplier nanoClock) {
    this.client = client;
    this.periodNanos = TimeUnit.SECONDS.toNanos(1) / callsPerSecond;
    this.nanoClock = nanoClock;
    caller.setDaemon(true);
    caller.start();
  }

  private void call() {
    SplittableRandom random = new SplittableRandom(1);
    Pacer pacer = new ParkingPacer(nanoClock);
    long start = nanoClock.getAsLong();
    try {
      for (long number = 0; ; number++) {
        long due = start + number * periodNanos;
        byte[] key = ("live/" + random.nextInt(KEYS)).getBytes(UTF_8);
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        pacer.awaitTime(due);
        if (number % 2 == 0) {
          measure(client.put(key, value), due, puts);
        } else {
          measure(client.get(key), due, gets);
        }
        if (Thread.interrupted()) {
          return;
        }
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private void measure(CompletableFuture<?> call, long due, Recorder latencies) {
    var unused =
        call.whenComplete(
            (result, failure) -> {
              latencies.recordValue(nanoClock.getAsLong() - due);
              if (failure != null) {
                failed.incrementAndGet();
              }
            });
  }

  /** Of the calls that ended since this was last asked. */
  Tail take() {
    return new Tail(p99Millis(gets), p99Millis(puts), failed.getAndSet(0));
  }

  private static double p99Millis(Recorder latencies) {
    return latencies.getIntervalHistogram().getValueAtPercentile(99) / 1e6;
  }

  @Override
  public void close() {
    caller.interrupt();
  }
}
