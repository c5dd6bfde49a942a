package io.silkkv.node.serve.transaction;

import com.google.protobuf.ByteString;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.raftsm.transaction.Locks.Held;
import io.silkkv.router.KeyText;
import io.silkkv.router.Shard;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells callers and operators which locks stay, and why. {@link #poll} is confined to the control
 * loop; the rest is thread-safe.
 */
public final class LockReport {
  private static final Logger LOG = LoggerFactory.getLogger(LockReport.class);

  /** Longer than an election in another shard takes. */
  private static final Duration WARN_FROM = Duration.ofSeconds(10);

  private static final int POLLS_PER_WARNING = 60;

  private final ReplicaDirectory replicas;
  private final LockAges ages;
  private final SilentShards silent;

  /** Written by each poll. */
  private volatile Duration oldest = Duration.ZERO;

  private long pollsWithOldLock;

  private record Aged(long shardId, Intent intent, Duration age) {}

  LockReport(ReplicaDirectory replicas, LockAges ages, SilentShards silent) {
    this.replicas = replicas;
    this.ages = ages;
    this.silent = silent;
  }

  void poll() {
    Aged found =
        replicas.withIntents().stream()
            .filter(Replica::leads)
            .flatMap(this::locksOf)
            .max(Comparator.comparing(Aged::age))
            .orElse(null);
    oldest = found == null ? Duration.ZERO : found.age();
    if (found != null && found.age().compareTo(WARN_FROM) >= 0) {
      if (pollsWithOldLock++ % POLLS_PER_WARNING == 0) {
        LOG.warn(
            "Shard {}: keys have been {}",
            found.shardId(),
            cause(found.age(), found.intent().spans()));
      }
    } else if (pollsWithOldLock > 0) {
      pollsWithOldLock = 0;
      LOG.info("No transaction holds old locks any more in the shards that this node leads");
    }
  }

  private Stream<Aged> locksOf(Replica replica) {
    return replica.intents().stream()
        .filter(intent -> !intent.committed())
        .map(intent -> new Aged(replica.shardId(), intent, ages.atLeast(intent.attempt())));
  }

  /** The age of the oldest lock in the shards that this node leads; zero without one. */
  public Duration oldest() {
    return oldest;
  }

  /** Whether a lock will stay until another shard is back. */
  boolean isStranded(Held lock) {
    return ages.lingers(lock) && !silent.among(lock.spans()).isEmpty();
  }

  /** A message that names the oldest of some locks, and the shard that it waits for. */
  public String describe(long shardId, List<Held> locks) {
    return describe(shardId, locks, true);
  }

  String describe(long shardId, List<Held> locks, boolean namesKey) {
    if (locks.isEmpty()) {
      return "other transactions keep keys of this call locked in shard " + shardId;
    }
    Held lock =
        Collections.max(
            locks, Comparator.comparing(each -> ages.atLeast(each.attempt()).toSeconds()));
    ByteString key = ByteString.copyFrom(lock.key().toByteBuffer());
    String named = (lock.end() == null ? "key " : "the range from ") + KeyText.show(key);
    return (namesKey ? named : "a key")
        + " in shard "
        + shardId
        + (ages.lingers(lock)
            ? " has been " + cause(ages.atLeast(lock.attempt()), lock.spans())
            : " is locked by another transaction");
  }

  private String cause(Duration age, List<PartSpan> spans) {
    List<Shard> down = silent.among(spans);
    return "locked for "
        + Math.max(1, age.toSeconds())
        + " s by a transaction"
        + (down.isEmpty() ? "" : " that waits for " + SilentShards.describe(down.get(0)));
  }
}
