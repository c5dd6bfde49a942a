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
 * bypasses the limit of calls and the order of writes, so that the application's own backlog cannot
 * cost it a key. Thread-safe.
 */
final class Renewals {
  private static final Duration MIN_TTL = Duration.ofMillis(100);
  private static final Duration MAX_TTL = Duration.ofDays(1);
  private static final long MAX_POLL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int POLLS_PER_TTL = 12;

  /** A renewal has a little over half of the TTL, and so four attempts. */
  private static final int ATTEMPTS_PER_TTL = 8;

  /** So many of a lease's largest keys fit into a write, with two conditions each. */
  private static final int BATCH_KEYS = 500;

  private final ClientCore core;
  private final Duration ttl;
  private final long deadlineNanos;

  /** A tenth of the TTL is left for clocks that run at different rates. */
  private final long trustedNanos;

  /** One, or those of a lease. */
  @GuardedBy("this")
  private final Set<EphemeralKey> keys = new LinkedHashSet<>();

  @GuardedBy("this")
  private boolean polling;

  /**
   * Whether a key must also have the version of its last write from here. A lease needs that, since
   * its successor may put the same value; it does without in a cluster that keeps no versions.
   */
  private volatile boolean byVersion;

  // Confined to the I/O thread.
  private final Set<EphemeralKey> underWay = new HashSet<>();
  private String lastFailure = "";

  /**
   * @param deadlineNanos how long a delete may take
   */
  private Renewals(ClientCore core, Duration ttl, long deadlineNanos, boolean byVersion) {
    this.byVersion = byVersion;
    this.core = core;
    this.ttl = ttl;
    this.deadlineNanos = deadlineNanos;
    this.trustedNanos = ttl.toNanos() - ttl.toNanos() / 10;
  }

  static Renewals ofLock(ClientCore core, Duration ttl, long deadlineNanos) {
    return new Renewals(core, ttl, deadlineNanos, false);
  }

  static Renewals ofLease(ClientCore core, Duration ttl, long deadlineNanos) {
    return new Renewals(core, ttl, deadlineNanos, true);
  }

  static Duration checked(Duration ttl) {
    if (ttl.compareTo(MIN_TTL) < 0 || ttl.compareTo(MAX_TTL) > 0) {
      throw new IllegalArgumentException(
          "the TTL of a lock or lease must be 100 ms to one day but is " + ttl);
    }
    return ttl;
  }

  ClientCore core() {
    return core;
  }

  /** How long a key is sure to live whose TTL was set by a write sent at that moment. */
  long nanosLeft(long sentNanos) {
    return trustedNanos - (core.now() - sentNanos);
  }

  /**
   * Marks a write that sets the TTL as urgent. Its attempt timeout follows the TTL, but not below
   * the default: a timeout resets the connection, which a merely slow node has not earned.
   */
  <T> Operation<T> urgent(WriteOperation<T> write) {
    long byTtl =
        Math.max(ttl.toNanos() / ATTEMPTS_PER_TTL, KvClientBuilder.ATTEMPT_TIMEOUT.toNanos());
    return write.urgent(Math.min(byTtl, core.options().attemptNanos()));
  }

  void add(EphemeralKey key) {
    synchronized (this) {
      keys.add(key);
      if (polling) {
        return;
      }
      polling = true;
    }
    core.timers().after(0, this::poll);
  }

  synchronized void remove(EphemeralKey key) {
    keys.remove(key);
  }

  synchronized List<EphemeralKey> keys() {
    return List.copyOf(keys);
  }

  /** Deletes a key of a lease that is renewed no more, unless another has written it. */
  CompletableFuture<Boolean> delete(EphemeralKey key) {
    if (!byVersion) {
      return delete(key.key(), key.value());
    }
    long version = key.version();
    return send(KvBatch.create().ifVersion(key.key(), version).delete(key.key()))
        .thenCompose(deleted ->
            deleted ? CompletableFuture.completedFuture(true) : deleteIfRenewed(key, version))
        .exceptionallyCompose(failure ->
            givesUpVersions(failure.getCause())
                ? delete(key)
                : CompletableFuture.failedFuture(failure));
  }

  /** A renewal that was under way may have come first. */
  private CompletableFuture<Boolean> deleteIfRenewed(EphemeralKey key, long tried) {
    return key.renewal.thenCompose(
        ended -> key.version() == tried ? CompletableFuture.completedFuture(false) : delete(key));
  }

  /** Whether a failure says that the cluster keeps no versions; then none is compared any more. */
  private boolean givesUpVersions(@Nullable Throwable failure) {
    boolean none =
        failure instanceof KvException.InvalidRequest invalid
            && invalid.reason() == ErrorReason.INVALID_ARGUMENT
            && invalid.field().equals("conditions");
    if (none) {
      byVersion = false;
    }
    return none;
  }

  private CompletableFuture<Boolean> delete(byte[] key, byte[] value) {
    return send(KvBatch.create().ifValue(key, value).delete(key));
  }

  /** In the order of the client's writes. */
  private CompletableFuture<Boolean> send(KvBatch batch) {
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
          var _ = deleteWhile(key, value, useful, earlier + 1);
        };
    CompletableFuture<Boolean> deleted = delete(key, value);
    var _ =
        deleted.whenComplete((done, failure) -> {
          if (failure instanceof KvException known
              && known.isTransient()
              && useful.getAsBoolean()) {
            core.timers().backOff(earlier, MAX_POLL_NANOS, again);
          }
        });
    return deleted;
  }

  private void poll() {
    List<EphemeralKey> held;
    synchronized (this) {
      held = keys();
      polling = !held.isEmpty();
    }
    if (held.isEmpty()) {
      return;
    }
    long pause = Math.min(ttl.toNanos() / POLLS_PER_TTL, MAX_POLL_NANOS);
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
    core.timers().after(pause, this::poll);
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
    if (members.size() > BATCH_KEYS) {
      renewHalves(members);
      return;
    }
    KvBatch batch = KvBatch.create();
    members.forEach(key -> key.guard(batch).touch(key.key(), ttl));
    boolean comparesVersions = byVersion;
    if (comparesVersions) {
      members.forEach(key -> batch.ifVersion(key.key(), key.version()));
    }
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    members.forEach(key -> key.renewal = over);
    underWay.addAll(members);
    long sent = core.now();
    var _ =
        core.submitAhead(urgent(Requests.write(batch, reply -> reply, sent + trustedNanos)))
            .whenComplete((result, failure) -> {
              members.forEach(underWay::remove);
              if (comparesVersions && givesUpVersions(failure)) {
                renew(members);
              } else {
                ended(members, sent, result, failure);
              }
              over.complete(true);
            });
  }

  /** What is neither renewed nor repeated here is due again at the next poll. */
  private void ended(
      List<EphemeralKey> members, long sent, WriteResponse result, @Nullable Throwable failure) {
    if (failure != null) {
      lastFailure = "; last failure: " + failure.getMessage();
      boolean refused =
          failure instanceof KvException.InvalidRequest
              || failure instanceof KvException.AccessDenied;
      if (refused && members.size() > 1) {
        renewHalves(members);
      }
    } else if (result.getApplied()) {
      lastFailure = "";

      for (int i = 0; i < members.size(); i++) {
        members.get(i).renewed(sent, version(result, i, members.size()));
      }
    } else {
      int changed = result.getFailedCondition() % members.size();
      members.get(changed).lose("its key was deleted or overwritten");
      renew(members.subList(0, changed));
      renewHalves(members.subList(changed + 1, members.size()));
    }
  }

  /**
   * After a split the keys lie in two shards, which count apart. A node that lists no versions
   * takes only keys of one shard, whose versions are consecutive.
   */
  private static long version(WriteResponse renewal, int index, int keys) {
    return renewal.getVersionsCount() == keys
        ? renewal.getVersions(index)
        : renewal.getVersion() - (keys - 1 - index);
  }

  /** However many keys are at fault, the others are through after ten rounds. */
  private void renewHalves(List<EphemeralKey> members) {
    renew(members.subList(0, members.size() / 2));
    renew(members.subList(members.size() / 2, members.size()));
  }
}
