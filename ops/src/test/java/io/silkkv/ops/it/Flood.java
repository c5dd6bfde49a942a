package io.silkkv.ops.it;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.client.KvLock;
import io.silkkv.client.LockOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * A program that floods a cluster with puts, then gets, then touches. It uses only what the client
 * of 0.2.0 has. The arguments are an endpoint and, for TLS, the files of the CA, a certificate and
 * its key.
 *
 * <p>For each kind of call it prints a line: the name, the capacity, the goodput at four times that
 * load, the share of successes from one deadline after the flood, and whether a lock has survived.
 */
final class Flood {
  private static final int CLIENTS = 8;
  private static final Duration DEADLINE = Duration.ofSeconds(5);
  private static final Duration WINDOW = Duration.ofSeconds(4);

  /** Each call has a row of keys, which makes it costly for the node and cheap for the client. */
  private static final int KEYS_PER_ROW = 4;

  /** So many that a client's writes do not wait for each other. */
  private static final int ROWS = 16_383;

  private static final int SATURATING_CALLS = 128;

  private final List<KvClient> clients;
  private final LongAdder successes = new LongAdder();
  private int turn;

  private Flood(List<KvClient> clients) {
    this.clients = clients;
  }

  public static void main(String[] arguments) throws InterruptedException {
    KvClientBuilder settings =
        KvClient.builder().endpoint(arguments[0]).deadline(Duration.ofMinutes(1));
    if (arguments.length > 1) {
      settings.tls(Path.of(arguments[1])).certificate(Path.of(arguments[2]), Path.of(arguments[3]));
    }
    List<KvClient> clients = IntStream.range(0, CLIENTS).mapToObj(i -> settings.build()).toList();
    try {
      clients.forEach(client -> client.get("connected"));
      new Flood(clients).run();
    } finally {
      clients.forEach(KvClient::close);
    }
  }

  private void run() throws InterruptedException {
    // A new cluster refuses TTLs at first, so the lock comes after some load.
    saturate("put");
    saturate("get");
    KvLock lock = clients.get(0).lock(LockOptions.key("lock").ttl(Duration.ofSeconds(15)));
    for (String kind : List.of("put", "get", "touch")) {
      double capacity = saturate(kind);
      offer(kind, 4 * capacity, DEADLINE);
      successes.reset();
      offer(kind, 4 * capacity, WINDOW);
      double goodput = successes.doubleValue() / (double) WINDOW.toSeconds();
      offer(kind, capacity / 3, DEADLINE);
      double recovered =
          offer(kind, capacity / 3, Duration.ofSeconds(2)).stream()
              .mapToInt(call -> call.join() ? 1 : 0)
              .average()
              .orElseThrow();
      System.out.println(
          kind + " " + capacity + " " + goodput + " " + recovered + " " + lock.isHeld());
    }
  }

  /** Returns the calls per second of a closed loop. */
  private double saturate(String kind) throws InterruptedException {
    Semaphore room = new Semaphore(SATURATING_CALLS);
    successes.reset();
    for (long began = System.nanoTime(); System.nanoTime() - began < WINDOW.toNanos(); ) {
      room.acquire();
      var unused = call(kind).thenRun(room::release);
    }
    return successes.doubleValue() / (double) WINDOW.toSeconds();
  }

  /** Makes calls at a rate, whatever becomes of them. */
  private List<CompletableFuture<Boolean>> offer(String kind, double perSecond, Duration time) {
    List<CompletableFuture<Boolean>> calls = new ArrayList<>();
    long began = System.nanoTime();
    for (long elapsed = 0; elapsed < time.toNanos(); elapsed = System.nanoTime() - began) {
      if (calls.size() < perSecond * (double) elapsed / 1e9) {
        calls.add(call(kind));
      } else {
        LockSupport.parkNanos(2_000_000);
      }
    }
    return calls;
  }

  private CompletableFuture<Boolean> call(String kind) {
    AsyncKvClient client = clients.get(turn % CLIENTS).async().withDeadline(DEADLINE);
    int row = turn++ % ROWS;
    String[] keys =
        IntStream.range(0, KEYS_PER_ROW).mapToObj(i -> row + "/" + i).toArray(String[]::new);
    CompletableFuture<?> reply =
        kind.equals("get") ? client.batchGet(keys) : client.write(batch(kind, keys));
    return reply.thenRun(successes::increment).handle((done, failure) -> failure == null);
  }

  private static KvBatch batch(String kind, String[] keys) {
    KvBatch batch = KvBatch.create();
    for (String key : keys) {
      if (kind.equals("put")) {
        batch.put(key, "v".repeat(100));
      } else {
        // What the gateway sends for EXPIRE.
        batch.ifPresent(key).touch(key, Duration.ofHours(1));
      }
    }
    return batch;
  }
}
