package io.silkkv.node.serve.transaction;

import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.WriteRequest;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A node's part in transactions across shards. Thread-safe; nothing here blocks. */
public final class Transactions {
  private final ReplicaDirectory replicas;
  private final ControlLoop loop;
  private final int window;
  private final Attempts attempts;
  private final SilentShards silent;
  private final Decisions decisions;
  private final IntentBudget budget;
  private final LockAges ages;
  private final LockReport report;
  private final Counts counts = new Counts(new LongAdder(), new LongAdder(), new LongAdder());

  /**
   * Since the start.
   *
   * @param commits across shards that this node has coordinated
   * @param conflicts parts that met a lock, and so caused another attempt
   * @param finished attempts whose locks lingered until this node ended them
   */
  public record Counts(LongAdder commits, LongAdder conflicts, LongAdder finished) {}

  /**
   * @param calls for steps that no client waits for
   * @param window how many prepares an attempt has under way. More than a queue holds would always
   *     fail
   */
  public Transactions(
      String nodeId,
      Calls calls,
      Supplier<ShardMap> map,
      ReplicaDirectory replicas,
      ControlLoop loop,
      int window) {
    this.window = window;
    this.replicas = replicas;
    this.loop = loop;
    this.attempts = new Attempts(nodeId, loop.platform());
    this.silent = new SilentShards(map, loop.nanoTime());
    this.decisions = new Decisions(calls, map, silent, loop);
    this.budget = new IntentBudget(map, replicas);
    this.ages = new LockAges(replicas, loop.platform());
    this.report = new LockReport(replicas, ages, silent);
  }

  /**
   * Begins to finish what others have left, and to track the age of locks.
   *
   * @param proveCurrent keeps a follower's proof of freshness recent. Without one it could not
   *     bound the age of the locks that it inherits as a leader
   */
  public void start(Consumer<Replica> proveCurrent) {
    loop.every("intent-budget", IntentResolver.PERIOD, budget::survey);
    loop.every(
        "lock-ages",
        LockAges.PERIOD,
        () -> {
          silent.prune();
          ages.poll();
          report.poll();
          replicas.withIntents().stream().filter(each -> !each.leads()).forEach(proveCurrent);
        });
    loop.every(
        "transactions",
        IntentResolver.PERIOD,
        new IntentResolver(this, replicas, loop.nanoTime())::step);
  }

  /** Whether a batch is so large that it needs two phases even within one shard. */
  public static boolean needsSeveralEntries(ShardMap map, WriteRequest request) {
    return request.getMutationsCount() + request.getConditionsCount() > 1
        && Limits.bytes(request) > Limits.DEFAULT.batchBytes()
        && !TransactionPlanner.cuts(map, request).isEmpty();
  }

  /**
   * Coordinates a batch that has passed its checks; on the call's event loop.
   *
   * @return its outcome, or an error. {@code Moved} when it changed nothing and needs a newer map;
   *     {@code Unsettled} when an earlier copy of it is committed, whose versions are still to come
   */
  public CompletableFuture<Answer> commit(
      Calls.ForClient calls, ShardMap map, WriteRequest request) {
    TransactionPlan plan = TransactionPlanner.ofBatch(map, request);
    ErrorDetail refusal =
        plan == null
            ? KvErrors.badField(
                Reason.BATCH_TOO_LARGE,
                "mutations",
                "too many ranges of the batch overlap across shards: join them, or split it")
            : plan.refusal();
    return plan != null && refusal == null
        ? new TwoPhaseCommit(this, calls, plan).run()
        : CompletableFuture.completedFuture(new Answer.Failed(Objects.requireNonNull(refusal)));
  }

  public Counts counts() {
    return counts;
  }

  /** Keys that are locked now in the shards that this node leads. */
  public int lockedKeys() {
    return replicas.withIntents().stream()
        .filter(Replica::leads)
        .mapToInt(replica -> replica.locks().size())
        .sum();
  }

  public IntentBudget budget() {
    return budget;
  }

  public LockAges ages() {
    return ages;
  }

  public LockReport report() {
    return report;
  }

  SilentShards silent() {
    return silent;
  }

  Attempts attempts() {
    return attempts;
  }

  Decisions decisions() {
    return decisions;
  }

  int window() {
    return window;
  }

  ControlLoop loop() {
    return loop;
  }
}
