package io.silkkv.node.serve.transaction;

import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.raftsm.transaction.Locks.Held;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the age of this node's locks, by polling its replicas.
 *
 * <p>A lock is at least as old as the poll that first saw it. That gives no upper bound, because a
 * replica may apply a prepare long after its leader. The upper bound comes from the poll before: if
 * the replica was provably current at some moment, and lacked the lock, then the vote came later,
 * and so did any acknowledgement of the commit. No clock of another node counts.
 *
 * <p>{@link #poll} is confined to the control loop; the rest is thread-safe.
 */
public final class LockAges {
  static final Duration PERIOD = Duration.ofSeconds(1);

  private static final Duration LINGERS_AFTER = Duration.ofMillis(200);

  private final ReplicaDirectory replicas;
  private final LongSupplier nanoTime;
  private final InstantSource wallClock;

  /** Replaced by each poll. */
  private volatile Poll last = new Poll(Map.of(), Map.of());

  /**
   * @param current the last moment at which each replica is known to have been current
   */
  private record Poll(Map<Replica, Moment> current, Map<TransactionAttempt, Bounds> attempts) {}

  private record Bounds(long seenNanos, @Nullable Moment votedAfter) {}

  /** By both clocks, because only the wall clock runs while a machine is suspended. */
  private record Moment(long nanos, long wallMillis) {}

  LockAges(ReplicaDirectory replicas, Platform platform) {
    this.replicas = replicas;
    this.nanoTime = platform.nanoTime();
    this.wallClock = platform.wallClock();
  }

  void poll() {
    Poll before = last;
    Poll next = new Poll(new HashMap<>(), new HashMap<>());
    for (Replica replica : replicas.replicas()) {
      Moment earlier = before.current().get(replica);
      // Before the intents are listed, so that they include all votes up to this moment.
      Moment current = later(earlier, currentAsOf(replica));
      if (current != null) {
        next.current().put(replica, current);
      }
      for (Intent intent : replica.intents()) {
        if (!intent.committed()) {
          Bounds known = before.attempts().get(intent.attempt());
          next.attempts()
              .merge(
                  intent.attempt(),
                  known == null ? new Bounds(nanoTime.getAsLong(), earlier) : known,
                  (one, other) ->
                      new Bounds(one.seenNanos(), later(one.votedAfter(), other.votedAfter())));
        }
      }
    }
    last = next;
  }

  private @Nullable Moment currentAsOf(Replica replica) {
    Moment now = new Moment(nanoTime.getAsLong(), wallClock.millis());
    long age = replica.ageNanos();
    return age == Long.MAX_VALUE
        ? null
        : new Moment(now.nanos() - age, now.wallMillis() - Math.ceilDiv(age, 1_000_000));
  }

  private static @Nullable Moment later(@Nullable Moment one, @Nullable Moment other) {
    return one == null || (other != null && other.nanos() - one.nanos() > 0) ? other : one;
  }

  /** Whether the commit of a lock cannot have been acknowledged more than {@code maxAge} ago. */
  public boolean isYoungerThan(Duration maxAge, Replica replica, Held lock) {
    Poll poll = last;
    Bounds bounds = poll.attempts().get(lock.attempt());
    Moment after = bounds == null ? poll.current().get(replica) : bounds.votedAfter();
    return after != null
        && nanoTime.getAsLong() - after.nanos() < maxAge.toNanos()
        && wallClock.millis() - after.wallMillis() < maxAge.toMillis();
  }

  /** Whether a lock has outlived an ordinary commit. */
  public boolean lingers(Held lock) {
    return atLeast(lock.attempt()).compareTo(LINGERS_AFTER) >= 0;
  }

  /** How long this node has seen the locks of an attempt. */
  Duration atLeast(TransactionAttempt attempt) {
    Bounds bounds = last.attempts().get(attempt);
    return bounds == null
        ? Duration.ZERO
        : Duration.ofNanos(nanoTime.getAsLong() - bounds.seenNanos());
  }
}
