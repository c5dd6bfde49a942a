package io.silkkv.ops.chaos.txn;

import io.silkkv.client.CommitResult;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.client.KvException;
import io.silkkv.client.KvLock;
import io.silkkv.client.LockOptions;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Takes one lock again and again, in a process of its own, so that it can be paused. It is
 * careless: it goes on writing after it has lost the lock, until the store refuses.
 *
 * <p>It prints an empty line when it has the lock, and a {@link Tenure} when that is over.
 */
public final class Holder {
  static final Duration TTL = Duration.ofSeconds(2);
  private static final int WRITES = 10;
  private static final Duration PAUSE = Duration.ofMillis(40);

  /** Longer than others wait between their tries. */
  private static final Duration REST = Duration.ofMillis(700);

  private static final LockOptions LOCK = LockOptions.key(WorkloadKeys.key("lock", 0)).ttl(TTL);
  private static final String COUNTER = WorkloadKeys.key("fenced", 2);

  private final KvClient client;
  private final LongSupplier nanoClock;

  private Holder(KvClient client, LongSupplier nanoClock) {
    this.client = client;
    this.nanoClock = nanoClock;
  }

  /** Runs until its thread is interrupted. */
  public static void run(KvClientBuilder cluster, LongSupplier nanoClock, PrintStream out) {
    try (KvClient client = TxnClient.connect(cluster)) {
      Holder holder = new Holder(client, nanoClock);
      while (!Thread.currentThread().isInterrupted()) {
        holder.takeTurn(out);
        LockSupport.parkNanos(REST.toNanos());
      }
    }
  }

  private void takeTurn(PrintStream out) {
    long asked = nanoClock.getAsLong();
    try (KvLock lock = client.tryLock(LOCK, TTL).orElse(null)) {
      if (lock != null) {
        long acquired = nanoClock.getAsLong();
        out.println();
        out.flush();
        out.println(use(lock, asked, acquired).toLine());
        out.flush();
      }
    } catch (KvException away) {
      // The next turn tries again.
    }
  }

  private Tenure use(KvLock lock, long asked, long acquired) {
    long held = asked;
    long first = 0;
    long last = 0;
    int possible = 0;
    int refused = 0;
    while (possible < WRITES && refused == 0) {
      LockSupport.parkNanos(PAUSE.toNanos());
      long now = nanoClock.getAsLong();
      held = lock.isHeld() ? now : held;
      try {
        CommitResult result = client.commit(KvBatch.create().ifHeld(lock).increment(COUNTER, 1));
        if (result.applied()) {
          held = now;
          last = result.counters().get(0);
          first = first == 0 ? last : first;
          possible++;
        } else {
          refused++;
        }
      } catch (KvException unknown) {
        possible++;
      }
    }
    return new Tenure(lock.token(), acquired, held, first, last, possible, refused);
  }
}
