package io.silkkv.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.WriteResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the keys of one lock or lease alive, in one batch per shard. It works on the I/O thread and
 * passes the limit of calls and the order of writes, so that the application's own backlog cannot
 * cost it a key. Thread-safe.
 */
final class Renewals {
  private static final Duration SHORTEST = Duration.ofMillis(100);
  private static final Duration LONGEST = Duration.ofDays(1);
  private static final long MAX_LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int LOOKS_PER_LIFETIME = 12;

  /** A renewal has a little over half of the TTL, and so four attempts. */
  private static final int ATTEMPTS_PER_LIFETIME = 8;

  private final ClientCore core;
  private final Duration ttl;
  private final long deadlineNanos;

  /** A tenth of the lifetime is left for clocks that run at different rates. */
  private final long trustedNanos;

  /** One, or those of a lease. */
  @GuardedBy("this")
  private final Set<EphemeralKey> keys = new LinkedHashSet<>();

  @GuardedBy("this")
  private boolean looking;

  // Confined to the I/O thread.
  private final Set<EphemeralKey> underWay = new HashSet<>();
  private String lastFailure = "";

  /**
   * @param deadlineNanos how long a delete may take
   */
  Renewals(ClientCore core, Duration ttl, long deadlineNanos) {
    this.core = core;
    this.ttl = ttl;
    this.deadlineNanos = deadlineNanos;
    this.trustedNanos = ttl.toNanos() - ttl.toNanos() / 10;
  }

  static Duration checked(Duration ttl) {
    if (ttl.compareTo(SHORTEST) < 0 || ttl.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          "the TTL of a lock or lease must be 100 ms to one day but is " + ttl);
    }
    return ttl;
  }

  ClientCore core() {
    return core;
  }

  /** How long a key is sure to live whose lifetime was set by a write sent at that moment. */
  long nanosLeft(long sentNanos) {
    return trustedNanos - (core.now() - sentNanos);
  }

  /**
   * Marks a write that sets the TTL as urgent. Its attempt timeout follows the TTL, but not below
   * the default: a timeout resets the connection, which a merely slow node has not earned.
   */
  <T> Operation<T> urgent(WriteOperation<T> write) {
    long byTtl =
        Math.max(ttl.toNanos() / ATTEMPTS_PER_LIFETIME, KvClientBuilder.ATTEMPT_TIMEOUT.toNanos());
    return write.urgent(Math.min(byTtl, core.options().attemptNanos()));
  }

  void add(EphemeralKey key) {
    synchronized (this) {
      keys.add(key);
      if (looking) {
        return;
      }
      looking = true;
    }
    core.timers().after(0, this::look);
  }

  synchronized void remove(EphemeralKey key) {
    keys.remove(key);
  }

  synchronized List<EphemeralKey> keys() {
    return List.copyOf(keys);
  }

  /** Deletes a key if it has this value, in the order of the client's writes. */
  CompletableFuture<Boolean> delete(byte[] key, byte[] value) {
    KvBatch batch = KvBatch.create().ifValue(key, value).delete(key);
    return core.submitOwn(
        Requests.write(batch, WriteResponse::getApplied, core.deadlineAfter(deadlineNanos)));
  }

  /**
   * Deletes the key of a lock, and after a transient failure keeps trying for one TTL. Only a
   * lock's value is unique, so that a late delete cannot hit a successor.
   *
   * @param wanted whether to keep trying beyond that: a take in doubt may be applied late
   * @return the outcome of the first try
   */
  CompletableFuture<Boolean> deleteLock(byte[] key, byte[] value, BooleanSupplier wanted) {
    long expiry = core.deadlineAfter(ttl.toNanos());
    return deleteWhile(key, value, () -> core.now() - expiry < 0 || wanted.getAsBoolean(), 0);
  }

  private CompletableFuture<Boolean> deleteWhile(
      byte[] key, byte[] value, BooleanSupplier useful, int earlier) {
    Runnable again =
        () -> {
          var unused = deleteWhile(key, value, useful, earlier + 1);
        };
    CompletableFuture<Boolean> deleted = delete(key, value);
    var unused =
        deleted.whenComplete(
            (done, failure) -> {
              if (failure instanceof KvException known
                  && known.isTransient()
                  && useful.getAsBoolean()) {
                core.timers().backOff(earlier, MAX_LOOK_NANOS, again);
              }
            });
    return deleted;
  }

  private void look() {
    List<EphemeralKey> held;
    synchronized (this) {
      held = keys();
      looking = !held.isEmpty();
    }
    if (held.isEmpty()) {
      return;
    }
    long pause = Math.min(ttl.toNanos() / LOOKS_PER_LIFETIME, MAX_LOOK_NANOS);
    List<EphemeralKey> idle = new ArrayList<>();
    for (EphemeralKey key : held) {
      if (core.isClosed()) {
        key.lose("the client was closed");
      } else if (!key.isHeld()) {
        key.lose("it was not renewed in time" + lastFailure);
      } else {
        pause = Math.min(pause, nanosLeft(key.renewedNanos()));
        if (!underWay.contains(key)) {
          idle.add(key);
        }
      }
    }
    // Those that are not due yet come along, and so share a batch from now on.
    if (idle.stream().anyMatch(key -> core.now() - key.renewedNanos() >= ttl.toNanos() / 3)) {
      byShard(idle).forEach(this::renew);
    }
    core.timers().after(pause, this::look);
  }

  private Collection<List<EphemeralKey>> byShard(List<EphemeralKey> due) {
    ShardMap map = core.map();
    return map == null
        ? List.of(due)
        : due.stream()
            .collect(
                Collectors.groupingBy(key -> map.find(ByteString.copyFrom(key.key())).shardId()))
            .values();
  }

  private void renew(List<EphemeralKey> due) {
    List<EphemeralKey> members = due.stream().filter(EphemeralKey::isHeld).toList();
    if (members.isEmpty()) {
      return;
    }
    KvBatch batch = KvBatch.create();
    members.forEach(key -> key.guard(batch).touch(key.key(), ttl));
    underWay.addAll(members);
    long sent = core.now();
    var unused =
        core.submitAhead(urgent(Requests.write(batch, sent + trustedNanos)))
            .whenComplete((result, failure) -> ended(members, sent, result, failure));
  }

  /** What is neither renewed nor repeated here is due again at the next look. */
  private void ended(
      List<EphemeralKey> members, long sent, WriteResult result, @Nullable Throwable failure) {
    members.forEach(underWay::remove);
    if (failure != null) {
      lastFailure = "; last failure: " + failure.getMessage();
      boolean refused =
          failure instanceof KvException.InvalidRequest
              || failure instanceof KvException.AccessDenied;
      if (refused && members.size() > 1) {
        renewHalves(members);
      }
    } else if (result.applied()) {
      lastFailure = "";
      members.forEach(key -> key.renewed(sent));
    } else {
      int changed = result.failedCondition();
      members.get(changed).lose("its key was deleted or overwritten");
      renew(members.subList(0, changed));
      renewHalves(members.subList(changed + 1, members.size()));
    }
  }

  /** However many keys are at fault, the others are through after ten rounds. */
  private void renewHalves(List<EphemeralKey> members) {
    renew(members.subList(0, members.size() / 2));
    renew(members.subList(members.size() / 2, members.size()));
  }
}
