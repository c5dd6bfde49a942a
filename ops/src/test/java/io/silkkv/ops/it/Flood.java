package io.silkkv.ops.it;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.client.KvLock;
import io.silkkv.client.LockOptions;
import io.silkkv.ops.admin.Credentials;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.WriteRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A program that floods a cluster with puts, then gets, then touches. The arguments are an endpoint
 * and, for TLS, the files of the CA, a certificate and its key. With TLS it floods through plain
 * gRPC, which holds no call back.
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
  private static final String VALUE = "v".repeat(100);
  private static final Duration TTL = Duration.ofHours(1);

  private final List<KvClient> clients;

  /** Empty if the calls go through the clients. */
  private final List<KvGrpc.KvFutureStub> stubs;

  private final LongAdder successes = new LongAdder();
  private int turn;

  private Flood(List<KvClient> clients, List<KvGrpc.KvFutureStub> stubs) {
    this.clients = clients;
    this.stubs = stubs;
  }

  public static void main(String[] arguments) throws InterruptedException {
    Credentials credentials =
        arguments.length == 1
            ? Credentials.PLAINTEXT
            : new Credentials(
                Path.of(arguments[1]), Path.of(arguments[2]), Path.of(arguments[3]), null);
    KvClientBuilder settings =
        credentials.clientBuilder().endpoint(arguments[0]).deadline(Duration.ofMinutes(1));
    List<ManagedChannel> channels =
        IntStream.range(0, arguments.length == 1 ? 0 : CLIENTS)
            .mapToObj(i ->
                Grpc.newChannelBuilder(arguments[0], credentials.forChannels())
                    .directExecutor()
                    .build())
            .toList();
    List<KvClient> clients = IntStream.range(0, CLIENTS).mapToObj(i -> settings.build()).toList();
    try {
      clients.forEach(client -> client.get("connected"));
      new Flood(clients, channels.stream().map(KvGrpc::newFutureStub).toList()).run();
    } finally {
      channels.forEach(ManagedChannel::shutdownNow);
      clients.forEach(KvClient::close);
    }
  }

  private void run() throws InterruptedException {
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
      var _ = call(kind).thenRun(room::release);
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
        !stubs.isEmpty()
            ? plainCall(kind, keys)
            : kind.equals("get") ? client.batchGet(keys) : client.write(batch(kind, keys));
    return reply.thenRun(successes::increment).handle((done, failure) -> failure == null);
  }

  private CompletableFuture<?> plainCall(String kind, String[] texts) {
    var stub =
        stubs.get(turn % CLIENTS).withDeadlineAfter(DEADLINE.toMillis(), TimeUnit.MILLISECONDS);
    List<ByteString> keys = Stream.of(texts).map(ByteString::copyFromUtf8).toList();
    WriteRequest.Builder write = WriteRequest.newBuilder();
    for (ByteString key : keys) {
      if (kind.equals("put")) {
        write
            .addMutationsBuilder()
            .getPutBuilder()
            .setKey(key)
            .setValue(ByteString.copyFromUtf8(VALUE));
      } else {
        write.addConditionsBuilder().setKey(key).setPresent(true);
        write.addMutationsBuilder().getTouchBuilder().setKey(key).setTtlMillis(TTL.toMillis());
      }
    }
    ListenableFuture<?> reply =
        kind.equals("get")
            ? stub.batchGet(BatchGetRequest.newBuilder().addAllKeys(keys).build())
            : stub.write(write.build());
    CompletableFuture<Void> ended = new CompletableFuture<>();
    reply.addListener(() -> ended.complete(null), Runnable::run);
    return ended.thenApply(none -> Futures.getUnchecked(reply));
  }

  private static KvBatch batch(String kind, String[] keys) {
    KvBatch batch = KvBatch.create();
    for (String key : keys) {
      if (kind.equals("put")) {
        batch.put(key, VALUE);
      } else {
        // What the gateway sends for EXPIRE.
        batch.ifPresent(key).touch(key, TTL);
      }
    }
    return batch;
  }
}
