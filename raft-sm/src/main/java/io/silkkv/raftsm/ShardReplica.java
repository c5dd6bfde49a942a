package io.silkkv.raftsm;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.raftsm.apply.RangePrecheck;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Ingest;
import io.silkkv.raftsm.consensus.ReadGate;
import io.silkkv.raftsm.expiry.ClockPauses;
import io.silkkv.raftsm.expiry.Timekeeper;
import io.silkkv.raftsm.group.ShardSet;
import io.silkkv.raftsm.group.ShardSetEntry;
import io.silkkv.raftsm.queue.Caller;
import io.silkkv.raftsm.read.FollowerReads;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.status.ReplicaState;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.raftsm.transaction.IntentMemory;
import io.silkkv.raftsm.transaction.Locks;
import io.silkkv.raftsm.transaction.PinnedShard;
import io.silkkv.raftsm.transaction.RecentChanges;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's replica of one shard, as calls use it. It decides whether the shard may be read here,
 * and passes writes to its {@link ShardProposer}. It follows the shard from group to group; leader,
 * members and lanes are those of its present {@link #group}. Thread-safe; nothing here blocks
 * except {@link #flush} and {@link #pin}, which wait for the entry that is being applied.
 */
public final class ShardReplica implements Replica, AutoCloseable {
  /** A replica that is further behind than this does not answer in the leader's place. */
  private static final Duration READ_WAIT = Duration.ofMillis(500);

  private final ReplicaStore store;
  private final String name;
  private final FollowerReads reads;
  private final Timekeeper time;
  private final ShardExpiry expiry;
  private final ShardProposer proposer;

  /** Written by the server, when a shard set has changed. */
  private volatile GroupReplica group;

  ShardReplica(ReplicaStore store, GroupReplica group, Timekeeper.Environment environment) {
    this.store = store;
    this.group = group;
    this.name = "shard " + store.shardId();
    this.reads = new FollowerReads(this::appliedIndex, READ_WAIT, environment.nanoTime());
    this.expiry = new ShardExpiry(this, store, environment);
    this.time = expiry.time();
    this.proposer = new ShardProposer(this, name, expiry);
    store.steps().tellApplied(reads::applied);
  }

  @Override
  public long shardId() {
    return store.shardId();
  }

  /** The last group on this node that took the shard. */
  @Override
  public GroupReplica group() {
    return group;
  }

  /**
   * Puts a command into the log of the shard's group.
   *
   * @return completes when the command is applied here, on the thread that applies: continue
   *     elsewhere with anything that takes long or blocks. Fails with a {@link
   *     io.silkkv.raftsm.propose.ProposalException}. A {@link
   *     io.silkkv.raftsm.propose.TimedOutcome}, unless it is refused at once or needs a {@link
   *     RangePrecheck}
   */
  @Override
  public CompletableFuture<CommandResult> propose(Command command, @Nullable Object sender) {
    return proposer.propose(command, sender, null);
  }

  @Override
  public CompletableFuture<CommandResult> proposeFor(Caller caller, Command command) {
    return proposer.propose(command, caller.sender(), caller);
  }

  @Override
  public CompletableFuture<CommandResult> propose(Command command) {
    return propose(command, null);
  }

  /**
   * Puts an ingest into the log. The caller has checked that its keys are the shard's, and that a
   * majority of the voters have {@linkplain ReplicaServer#staged staged} its table. Completes and
   * fails like {@link #propose}. After an unknown outcome, repeat it at the owner of its first key.
   *
   * @return {@code Applied}, also for a repeat. Otherwise this shard has never applied it: {@code
   *     Moved} when it reaches beyond {@link #end}, {@code ConditionFailed} when this node lacks
   *     the table, {@code Locked} when a transaction has locked a key in its range
   */
  public CompletableFuture<CommandResult> ingest(Ingest ingest) {
    return proposer.ingest(ingest);
  }

  /**
   * The first key that this shard has given to another one; null when it never did. To be asked
   * after a read: what was found from here on counts for nothing.
   */
  @Override
  public @Nullable Slice end() {
    return store.end();
  }

  @Override
  public RecentChanges changes() {
    return store.changes();
  }

  /** See {@link GroupReplica#leads}. */
  @Override
  public boolean leads() {
    return group.leads();
  }

  /** See {@link GroupReplica#leaderPeerId}. */
  @Override
  public @Nullable String leaderPeerId() {
    return group.leaderPeerId();
  }

  @Override
  public boolean canReadNow() {
    GroupReplica now = group;
    return now.gate().leadsAlone() && isServedBy(now);
  }

  @Override
  public boolean holdsLease() {
    GroupReplica now = group;
    return now.gate().leaseHeld() && isServedBy(now);
  }

  @Override
  public boolean hasMajority() {
    GroupReplica now = group;
    return now.gate().hasMajority() && isServedBy(now);
  }

  private boolean isServedBy(GroupReplica leader) {
    return leader.serves(shardId()) && !time.holdsReads();
  }

  /**
   * Completes when a read of {@link #engine()} is linearizable; see {@link
   * GroupReplica#readBarrier()}.
   */
  @Override
  public CompletableFuture<Void> readBarrier(Executor thread) {
    GroupReplica now = group;
    if (now.leads() && !now.serves(shardId())) {
      // No quorum round would change that, and reads that wait for a merge ask again and again.
      return CompletableFuture.failedFuture(GroupRefusals.notServed(shardId()));
    }
    return now.readBarrier(name, thread)
        .thenRun(() -> {
          if (!now.serves(shardId())) {
            throw GroupRefusals.notServed(shardId());
          }
          if (time.holdsReads()) {
            throw expiry.countDowntime();
          }
        });
  }

  /** Whether it knows a leader and keeps up with its group's log. A hint: it proves no read. */
  public boolean follows() {
    GroupReplica now = group;
    return now.leaderPeerId() != null && now.serves(shardId());
  }

  /** The last entry of this shard that readers see, as a shard position. */
  @Override
  public long appliedIndex() {
    return store.applied().index();
  }

  /** The time by which the shard's keys expire, in milliseconds, as this replica counts it now. */
  @Override
  public long clockMillis() {
    return store.expiry().clock().millis();
  }

  @Override
  public boolean isOverdue(long expiresAt, long arrivalNanos) {
    return time.holdsReadOf(expiresAt, arrivalNanos);
  }

  @Override
  public void logTime(Runnable logged) {
    time.catchUp(logged);
  }

  @Override
  public ClockPauses clockPauses() {
    return time.pauses();
  }

  /** This shard's part of the entries that were written here since the start, and applied. */
  @Override
  public long loggedBytes() {
    return store.loggedBytes().get();
  }

  /** See {@link GroupReplica#tellCommitted}. */
  @Override
  public void tellCommitted() {
    group.tellCommitted();
  }

  /** For reads here that the leader does not answer itself. */
  @Override
  public FollowerReads reads() {
    return reads;
  }

  /** Knows it from the last majority or round of the leader, or from what the leader told. */
  @Override
  public long ageNanos() {
    GroupReplica now = group;
    ReadGate gate = now.gate();
    long asLeader = gate.ageNanos();
    return Math.min(
        isServedBy(now) ? asLeader : Long.MAX_VALUE, gate.unlessSuspended(reads.ageNanos()));
  }

  /**
   * The engine, for reads; the same object for the life of the replica. While it has no content or
   * a checkpoint replaces it, and after the replica is closed, its methods throw {@link
   * io.silkkv.engine.api.EngineClosedException}.
   */
  @Override
  public StorageEngine engine() {
    return store.engine();
  }

  @Override
  public Locks locks() {
    return store.locks();
  }

  @Override
  public Collection<Intent> intents() {
    return store.intents();
  }

  /**
   * A view of {@link #engine()} with the intents that belong to it.
   *
   * @throws EngineClosedException as the engine would
   */
  public PinnedShard pin() {
    return store.pin();
  }

  /** What the replica knows of itself. Indexes are those of its group's log. */
  @Override
  public ReplicaState state() {
    GroupReplica now = group;
    ShardSet shardSet = now.hosted().state().shardSet();
    return now.state(
        inLog(shardSet, store::applied),
        inLog(shardSet, store::flushed),
        store.applied().sequence(),
        store.sessionCount(),
        proposer.proposedCommands(),
        now.hosted().repair().status(shardId()));
  }

  /** Entries of other shards count as soon as the shard's own last one does. */
  private long inLog(ShardSet shardSet, Supplier<LogPosition> reached) {
    long passed = shardSet.index();
    ShardSetEntry listed = shardSet.entry(shardId());
    long index = reached.get().index();
    return listed == null || index >= listed.last().index()
        ? passed
        : Math.max(-1, index - listed.offset().index());
  }

  @Override
  public IntentMemory intentMemory() {
    return store.intentMemory();
  }

  /** A read hit damaged data: the replica is to be repaired. */
  @Override
  public void damaged(CorruptionException cause) {
    store.health().damaged(cause);
  }

  /** Makes everything that is applied now durable in files; completes with the shard position. */
  @Override
  public CompletableFuture<LogPosition> flush() {
    return store.flushes().flush();
  }

  ReplicaStore store() {
    return store;
  }

  ShardExpiry expiry() {
    return expiry;
  }

  void moveTo(GroupReplica next) {
    group = next;
  }

  /** Refuses new commands. */
  @Override
  public void close() {
    proposer.close();
  }
}
