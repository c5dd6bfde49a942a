package io.silkkv.ops.it;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.client.KvException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A few writers, each with keys of its own over all shards, that put and read one after the other
 * until they are stopped, and remember what was acknowledged.
 */
final class SteadyLoad implements AutoCloseable {
  private static final int WRITERS = 3;
  private static final int KEYS = 400;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final KvClient client;
  private final ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
  private final List<Future<?>> writers = new ArrayList<>();
  private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final AtomicLong calls = new AtomicLong();
  private final AtomicLong slowestNanos = new AtomicLong();
  private volatile boolean stopped;

  SteadyLoad(List<String> endpoints, Duration deadline) {
    this(endpoints, deadline, KvClient.builder());
  }

  SteadyLoad(List<String> endpoints, Duration deadline, KvClientBuilder builder) {
    client = builder.endpoints(endpoints).deadline(deadline).build();
    for (int i = 0; i < WRITERS; i++) {
      String name = "w" + i;
      writers.add(threads.submit(() -> run(name)));
    }
  }

  private void run(String name) {
    for (long n = 0; !stopped; n++) {
      // Keys begin with all digits and letters, which is how shards are cut.
      String key = Long.toString(n % 36, 36) + "/" + name + "/" + n % KEYS;
      // A write whose outcome is unknown may be seen later: values tell which one it was.
      String value = name + "-" + n + "-" + "x".repeat(500);
      long start = System.nanoTime();
      try {
        client.put(key.getBytes(StandardCharsets.UTF_8), value.getBytes(StandardCharsets.UTF_8));
        acknowledged.put(key, value);
        var read = client.get(key.getBytes(StandardCharsets.UTF_8));
        if (read.isEmpty()
            || !new String(read.get().value(), StandardCharsets.UTF_8).equals(value)) {
          failures.add("read of " + key + " does not show what was just acknowledged");
        }
      } catch (KvException e) {
        failures.add(key + ": " + e);
        acknowledged.remove(key);
      }
      slowestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
      calls.incrementAndGet();
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  /** Pairs of a put and a get so far. */
  long calls() {
    return calls.get();
  }

  long slowestMillis() {
    return TimeUnit.NANOSECONDS.toMillis(slowestNanos.get());
  }

  List<String> failures() {
    return failures;
  }

  /** Ends the writers; what was acknowledged last under each key. */
  Map<String, String> stop() throws Exception {
    stopped = true;
    for (Future<?> writer : writers) {
      writer.get();
    }
    return acknowledged;
  }

  @Override
  public void close() {
    stopped = true;
    threads.shutdownNow();
    client.close();
  }
}
