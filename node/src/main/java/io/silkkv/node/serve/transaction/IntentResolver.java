package io.silkkv.node.serve.transaction;

import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.raftsm.command.CommandResult.Prepared;
import io.silkkv.raftsm.command.CommandResult.Refused;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.TransactionStep.Commit;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.router.Shard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Resolves the intents of attempts that linger in the shards which this node leads. Their
 * coordinator may be dead, or only slow. Confined to the thread of the control loop.
 */
final class IntentResolver {
  static final Duration PERIOD = Duration.ofMillis(100);

  private static final long LOCK_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /**
   * For commit markers, which hold up nobody, for attempts whose coordinator is known to live, and
   * for large intents, whose further parts take long to arrive.
   */
  private static final long LONG_GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long LARGE_INTENT_BYTES = 2 << 20;

  /** An attempt gets so much longer for each part beyond {@link #FEW_PARTS}. */
  private static final long NANOS_PER_PART = TimeUnit.MILLISECONDS.toNanos(5);

  private static final int FEW_PARTS = 8;

  /** Each part takes several calls, which count against the node's limit like those of clients. */
  private static final int PARTS_AT_ONCE = 1024;

  private final Transactions node;
  private final ReplicaDirectory replicas;
  private final LongSupplier nanoTime;

  /** Attempts leave it on the same thread. */
  private final Set<TransactionAttempt> finishing = new HashSet<>();

  private int finishingParts;

  /** The silent shards that kept the last try of an attempt from ending it. */
  private final Map<TransactionAttempt, List<Shard>> strandedBy = new HashMap<>();

  /** When each attempt was first seen here, or last tried. */
  private Map<TransactionAttempt, Long> since = new HashMap<>();

  /** The intents of one attempt in the shards that this node leads. */
  private record Leftover(TransactionAttempt attempt, List<Intent> intents) {

    /** The one that knows most: that of the root, if only the root knows all parts. */
    Intent guide() {
      return intents.stream().filter(Intent::knowsAllParts).findFirst().orElse(intents.get(0));
    }

    List<PartSpan> voted() {
      return intents.stream().flatMap(intent -> intent.parts().values().stream()).toList();
    }

    boolean holdsLocks() {
      return intents.stream().anyMatch(intent -> !intent.committed());
    }

    /** How many parts a try sends steps to. */
    int width() {
      return Math.max(guide().spans().size(), intents.size());
    }
  }

  IntentResolver(Transactions node, ReplicaDirectory replicas, LongSupplier nanoTime) {
    this.node = node;
    this.replicas = replicas;
    this.nanoTime = nanoTime;
  }

  void step() {
    long now = nanoTime.getAsLong();
    Map<TransactionAttempt, Long> seen = new HashMap<>();
    List<Leftover> due = new ArrayList<>();
    for (Leftover left : leftovers()) {
      long from = since.getOrDefault(left.attempt(), now);
      seen.put(left.attempt(), from);
      if (left.intents().stream().anyMatch(intent -> now - from >= graceNanos(intent))) {
        due.add(left);
      }
    }
    since = seen;
    strandedBy.keySet().retainAll(seen.keySet());
    // Those that wait for a group without a majority must not keep the others from their turn.
    due.sort(Comparator.comparingLong(left -> seen.getOrDefault(left.attempt(), now) - now));
    Set<List<Shard>> probed = new HashSet<>();
    finishing.forEach(attempt -> probed.add(strandedBy.getOrDefault(attempt, List.of())));
    for (Leftover left : due) {
      if (finishingParts < PARTS_AT_ONCE
          && !finishing.contains(left.attempt())
          && isWorthATry(left.guide(), probed)) {
        finish(left);
      }
    }
  }

  private Collection<Leftover> leftovers() {
    Map<TransactionAttempt, Leftover> all = new LinkedHashMap<>();
    for (Replica replica : replicas.withIntents()) {
      for (Intent intent : replica.leads() ? replica.intents() : List.<Intent>of()) {
        all.computeIfAbsent(intent.attempt(), attempt -> new Leftover(attempt, new ArrayList<>()))
            .intents()
            .add(intent);
      }
    }
    return all.values();
  }

  /**
   * Of the attempts that wait for the same silent shards, one at a time finds out if they are back.
   */
  private boolean isWorthATry(Intent intent, Set<List<Shard>> probed) {
    List<Shard> silent = strandedBy.getOrDefault(intent.attempt(), List.of());
    return silent.isEmpty()
        || !silent.equals(node.silent().among(intent.spans()))
        || probed.add(silent);
  }

  private long graceNanos(Intent intent) {
    boolean patient =
        intent.committed()
            || node.attempts().isOwn(intent.attempt())
            || intent.heapBytes() > LARGE_INTENT_BYTES;
    return (patient ? LONG_GRACE_NANOS : LOCK_GRACE_NANOS)
        + NANOS_PER_PART * Math.max(0, intent.partCount() - FEW_PARTS);
  }

  private void finish(Leftover left) {
    TransactionAttempt attempt = left.attempt();
    Intent guide = left.guide();
    finishing.add(attempt);
    finishingParts += left.width();
    CompletableFuture<Answer> asked =
        guide.knowsAllParts()
            ? node.decisions().inquire(attempt, guide.spans())
            : node.decisions().inquireAtRoot(attempt, guide.spans().get(0), left.voted());
    var _ =
        asked.thenAcceptAsync(
            verdict -> {
              finishing.remove(attempt);
              finishingParts -= left.width();
              strandedBy.put(attempt, node.silent().among(guide.spans()));
              since.put(attempt, nanoTime.getAsLong());
              Prepared yes = guide.knowsAllParts() ? verdict.as(Prepared.class) : null;
              if (yes != null) {
                commit(left, yes);
              }
              if ((yes != null || verdict.is(Refused.class)) && left.holdsLocks()) {
                node.counts().finished().increment();
              }
            },
            node.loop()::execute);
  }

  /**
   * A coordinator that is only slow finds the versions of a call without a session nowhere but in
   * the commit markers. So those are left to the next try.
   */
  private void commit(Leftover left, Prepared yes) {
    List<PartSpan> spans = left.guide().spans();
    Commit decision = Decisions.commitOf(left.attempt(), spans.get(0).first(), yes, false);
    var _ =
        node.decisions()
            .commit(decision, spans)
            .thenAccept(written -> {
              if (!left.holdsLocks() || !written.hasAllVersions() || written.home().isPresent()) {
                node.decisions().dropMarkers(left.attempt(), spans, written);
              }
            });
  }
}
