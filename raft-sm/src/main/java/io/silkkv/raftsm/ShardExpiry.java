package io.silkkv.raftsm;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.raftsm.apply.RunningClock;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.expiry.Expirer;
import io.silkkv.raftsm.expiry.ExpirySweep;
import io.silkkv.raftsm.expiry.Timekeeper;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.propose.ProposalException.Reason;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.transaction.Locks;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Connects a shard's {@link Timekeeper} and the {@link Expirer} to its store, and to the group that
 * carries it now. Thread-safe.
 */
final class ShardExpiry implements Expirer.Shard, Timekeeper.Log {
  private static final long CLOCK_RETRY_MILLIS = 10;

  private final ShardReplica replica;
  private final ReplicaStore store;
  private final Timekeeper time;

  ShardExpiry(ShardReplica replica, ReplicaStore store, Timekeeper.Environment environment) {
    this.replica = replica;
    this.store = store;
    this.time =
        new Timekeeper(
            store.expiry().clock(), this, environment, store.expiry()::mayShowExpiredKeys);
  }

  /** Starts to move the TTL clock, and returns what tells the caller to come again. */
  ProposalException countDowntime() {
    time.catchUp();
    return ProposalException.retryAfter(
        Reason.NOT_READY,
        CLOCK_RETRY_MILLIS,
        "shard " + shardId() + " is counting the time that it was out of service");
  }

  @Override
  public long shardId() {
    return store.shardId();
  }

  @Override
  public boolean isServedHere() {
    return replica.leads() && replica.group().serves(shardId());
  }

  @Override
  public Timekeeper time() {
    return time;
  }

  @Override
  public RunningClock clock() {
    return store.expiry().clock();
  }

  @Override
  public StorageEngine engine() {
    return store.engine();
  }

  @Override
  public Locks locks() {
    return store.locks();
  }

  @Override
  public boolean hasIntents() {
    return !store.intents().isEmpty();
  }

  @Override
  public void sweepBy(@Nullable ExpirySweep sweep) {
    store.expiry().sweepBy(sweep);
  }

  @Override
  public boolean isSweptBy(ExpirySweep sweep) {
    return store.expiry().isSweptBy(sweep);
  }

  @Override
  public boolean isDamaged() {
    return store.health().damage() != null;
  }

  @Override
  public void damaged(CorruptionException cause) {
    store.health().damaged(cause);
  }

  @Override
  public CompletableFuture<CommandResult> delete(Command deletes) {
    return announced(replica.propose(deletes));
  }

  @Override
  public Set<String> voters() {
    return replica.group().members().voters();
  }

  @Override
  public boolean leaderReady() {
    return replica.group().leaderReady();
  }

  @Override
  public boolean hasMajority() {
    return replica.group().gate().hasMajority();
  }

  @Override
  public CompletableFuture<?> propose(Command stamp) {
    return announced(replica.group().propose(shardId(), stamp, null, null));
  }

  /** Followers count on from when they apply a timestamp, so they must hear of it at once. */
  private CompletableFuture<CommandResult> announced(CompletableFuture<CommandResult> stamp) {
    return stamp.whenComplete((result, failure) -> replica.tellCommitted());
  }
}
