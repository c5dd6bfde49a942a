package io.silkkv.ops.it;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvLock;
import io.silkkv.client.LockOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/**
 * A program for {@link ReleaseLoad} that runs transactions across shards under one lock, with
 * nothing but the SDK. A failed call or a wrong sum ends it.
 */
final class TransactionLoad {
  private static final Duration TTL = Duration.ofHours(1);
  private static final int ROUNDS_PER_ANSWER = 10;

  private final Semaphore rounds = new Semaphore(0);
  private volatile boolean stopped;

  private TransactionLoad() {}

  public static void main(String[] args) throws Exception {
    try (KvClient client =
            KvClient.builder()
                .endpoints(List.of(args[0].split(",", -1)))
                .deadline(Duration.ofMinutes(1))
                .build();
        KvLock lock = client.lock(LockOptions.key("lock").ttl(Duration.ofMinutes(1)))) {
      new TransactionLoad().answer(client, lock);
    }
  }

  private void answer(KvClient client, KvLock lock) throws IOException, InterruptedException {
    CompletableFuture<Long> moved = CompletableFuture.supplyAsync(() -> transfer(client, lock));
    var _ = moved.whenComplete((sum, failure) -> rounds.release(ROUNDS_PER_ANSWER));
    while (System.in.read() >= 0) {
      rounds.drainPermits();
      if (!moved.isDone()) {
        rounds.acquire(ROUNDS_PER_ANSWER);
      }
      if (moved.isDone()) {
        break;
      }
      System.out.println("[]");
    }
    stopped = true;
    long sum = moved.join();
    System.out.println("[]\na/from\t" + -sum + "\nd/to\t" + sum + "\nz/copy\t" + sum);
  }

  private long transfer(KvClient client, KvLock lock) {
    client.put("z/copy", "0", TTL);
    long moved = 0;
    while (!stopped) {
      var other = client.async().commit(oneUnit());
      client.commit(oneUnit().ifHeld(lock).touch("z/copy", TTL));
      other.join();
      moved += 2;
      client.transact(tx -> {
        tx.put("z/copy", tx.get("d/to").orElseThrow().valueText());
        return true;
      });
      List<Long> found =
          client.snapshotGet("a/from", "d/to", "z/copy").stream()
              .map(entry -> Long.parseLong(entry.orElseThrow().valueText()))
              .toList();
      if (!found.equals(List.of(-moved, moved, moved))) {
        throw new AssertionError("found " + found + " after " + moved + " transfers");
      }
      rounds.release();
    }
    return moved;
  }

  private static KvBatch oneUnit() {
    return KvBatch.create().increment("a/from", -1).increment("d/to", 1);
  }
}
