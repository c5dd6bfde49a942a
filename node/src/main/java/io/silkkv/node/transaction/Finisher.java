package io.silkkv.node.transaction;

import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.raftsm.command.Attempt;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.transaction.Intent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Finishes the attempts that linger in the shards which this node leads. Their coordinator may be
 * dead, or only slow. Confined to the thread of the control loop.
 */
final class Finisher {
  static final Duration PERIOD = Duration.ofMillis(100);

  private static final long LOCK_PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** For marks, which hold up nobody, and for attempts whose coordinator is known to live. */
  private static final long LONG_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int AT_ONCE = 1024;

  private final Transactions node;
  private final ReplicaDirectory replicas;
  private final LongSupplier nanoTime;

  /** Attempts leave it on the same thread. */
  private final Set<Attempt> finishing = new HashSet<>();

  /** When each attempt was first seen here, or last tried. */
  private Map<Attempt, Long> since = new HashMap<>();

  Finisher(Transactions node, ReplicaDirectory replicas, LongSupplier nanoTime) {
    this.node = node;
    this.replicas = replicas;
    this.nanoTime = nanoTime;
  }

  void step() {
    long now = nanoTime.getAsLong();
    Map<Attempt, Long> seen = new HashMap<>();
    List<Intent> due = new ArrayList<>();
    for (Replica replica : replicas.withIntents()) {
      for (Intent intent : replica.leads() ? replica.intents() : List.<Intent>of()) {
        long from = since.getOrDefault(intent.attempt(), now);
        seen.put(intent.attempt(), from);
        if (now - from >= patienceNanos(intent)) {
          due.add(intent);
        }
      }
    }
    since = seen;
    // Those that wait for a group without a majority must not keep the others from their turn.
    due.sort(Comparator.comparingLong(intent -> seen.getOrDefault(intent.attempt(), now) - now));
    for (Intent intent : due) {
      if (finishing.size() < AT_ONCE && finishing.add(intent.attempt())) {
        finish(intent);
      }
    }
  }

  private long patienceNanos(Intent intent) {
    return intent.committed() || node.attempts().isOwn(intent.attempt())
        ? LONG_PATIENCE_NANOS
        : LOCK_PATIENCE_NANOS;
  }

  private void finish(Intent intent) {
    var unused =
        node.decisions()
            .finish(intent.attempt(), intent.spans())
            .thenAcceptAsync(
                verdict -> {
                  finishing.remove(intent.attempt());
                  since.put(intent.attempt(), nanoTime.getAsLong());
                  if (verdict instanceof Answer.Logged && !intent.committed()) {
                    node.counts().finished().increment();
                  }
                },
                node.loop()::execute);
  }
}
