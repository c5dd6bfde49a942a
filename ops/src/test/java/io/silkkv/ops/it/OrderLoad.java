package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Orders with ascending numbers, each written as one batch under {@code order/N/}, and clerks that
 * keep putting and reading notes all over them. Any failed call fails the load.
 */
final class OrderLoad implements AutoCloseable {
  static final int ITEMS = 32;
  static final int ITEM_BYTES = Integer.getInteger("silkkv.placement.value-bytes", 1024);

  private static final int CLERKS = 2;
  private static final int LOADERS = 4;
  private static final long CLERK_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final KvClient client;
  private final ExecutorService threads = Executors.newFixedThreadPool(CLERKS + LOADERS);
  private final List<Future<?>> clerks = new ArrayList<>();
  private final AtomicInteger orders = new AtomicInteger();
  private final Map<String, String> notes = new ConcurrentHashMap<>();
  private final Recorder micros = new Recorder(3);
  private volatile boolean stopped;

  OrderLoad(KvClient client) {
    this.client = client;
    for (int i = 0; i < CLERKS; i++) {
      int clerk = i;
      clerks.add(threads.submit(() -> takeNotes(clerk)));
    }
  }

  static String key(int order, String part) {
    return String.format(Locale.ROOT, "order/%09d/%s", order, part);
  }

  /** Random, so that it takes as much space on disk. */
  static byte[] item(String key) {
    byte[] value = new byte[ITEM_BYTES];
    new SplittableRandom(key.hashCode()).nextBytes(value);
    return value;
  }

  /** Returns when so many orders are acknowledged. */
  void fillTo(int count) throws Exception {
    List<Future<?>> loaders = new ArrayList<>();
    for (int i = 0; i < LOADERS; i++) {
      loaders.add(threads.submit(() -> writeOrders(count)));
    }
    for (Future<?> loader : loaders) {
      loader.get();
    }
  }

  private void writeOrders(int count) {
    for (int order = next(count); order < count; order = next(count)) {
      KvBatch batch = KvBatch.create();
      for (int i = 0; i < ITEMS; i++) {
        String key = key(order, "item" + i);
        batch.put(key.getBytes(UTF_8), item(key));
      }
      client.write(batch);
    }
  }

  private int next(int count) {
    return orders.getAndUpdate(order -> Math.min(count, order + 1));
  }

  private void takeNotes(int clerk) {
    SplittableRandom random = new SplittableRandom(clerk);
    for (long n = 0; !stopped; n++) {
      String key = key(random.nextInt(orders.get() + 1), "note" + clerk);
      String note = Long.toString(n);
      long start = System.nanoTime();
      client.put(key, note);
      long put = System.nanoTime();
      notes.put(key, note);
      String read = new String(client.get(key).orElseThrow().value(), UTF_8);
      micros.recordValue((put - start) / 1000);
      micros.recordValue((System.nanoTime() - put) / 1000);
      if (!read.equals(note)) {
        throw new AssertionError(key + " holds " + read + " after " + note + " was acknowledged");
      }
      LockSupport.parkNanos(CLERK_PAUSE_NANOS);
    }
  }

  /** The clerks' latencies in microseconds, since this was last called. */
  Histogram latencies() {
    return micros.getIntervalHistogram();
  }

  /** Ends the clerks; the last acknowledged note under each key. */
  Map<String, String> stop() throws Exception {
    stopped = true;
    for (Future<?> clerk : clerks) {
      clerk.get();
    }
    return notes;
  }

  @Override
  public void close() {
    stopped = true;
    threads.shutdownNow();
  }
}
