package io.silkkv.raftsm.replica;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.expiry.ClockPauses;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.queue.Caller;
import io.silkkv.raftsm.read.FollowerReads;
import io.silkkv.raftsm.status.ReplicaState;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.raftsm.transaction.IntentMemory;
import io.silkkv.raftsm.transaction.Locks;
import io.silkkv.raftsm.transaction.RecentChanges;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * This node's copy of a shard, as the request path sees it: the border to Raft and the disk.
 * Futures may complete on the thread that applies log entries, so what hangs on them must be short.
 * Thread-safe.
 */
public interface Replica {
  long shardId();

  /** The group that carries the shard now, or has released it last. */
  LocalGroup group();

  /** Whether this replica believes to lead its shard. A hint: propose and read decide. */
  boolean leads();

  /** Raft peer that leads, as far as this replica knows; null when it knows none. */
  @Nullable String leaderPeerId();

  /**
   * Whether a read of {@link #engine()} that starts now is linearizable whatever the clocks do.
   * That holds only for the sole voter of a group; other leaders need a {@link #readBarrier}.
   */
  boolean canReadNow();

  /**
   * Whether such a read is linearizable provided that this node's clocks have not stood still.
   * Among several voters, that needs their promises, for which a leader asks only with lease reads.
   */
  boolean holdsLease();

  /** Whether it leads, and a majority has lately followed it. That proves nothing about reads. */
  boolean hasMajority();

  /**
   * Completes when a read of {@link #engine()} is linearizable; fails with {@link
   * io.silkkv.raftsm.propose.ProposalException}.
   *
   * @param thread completes the result, unless that is known at once. If it is the caller's event
   *     loop, all reads of its present iteration share a round
   */
  CompletableFuture<Void> readBarrier(Executor thread);

  /** As {@link #readBarrier(Executor)}, but completes on a network thread. */
  default CompletableFuture<Void> readBarrier() {
    return readBarrier(Runnable::run);
  }

  /** What readers of {@link #engine()} see, as a shard position, which grows across groups. */
  long appliedIndex();

  /** The shard's part of the log bytes applied here since the start; only grows. */
  long loggedBytes();

  /** At the leader: lets the others know how far the log is committed, if they do not. */
  void tellCommitted();

  /** For reads here that the leader does not answer itself. */
  FollowerReads reads();

  /** Whether {@link #engine()} shows all that was acknowledged before {@code maxAge} ago. */
  default boolean fresherThan(Duration maxAge) {
    return ageNanos() <= maxAge.toNanos();
  }

  /** The least age for which {@link #fresherThan} holds; {@link Long#MAX_VALUE} if none does. */
  long ageNanos();

  /**
   * Puts a command into the group's log and completes with its result once it is applied; fails
   * with {@link ProposalException}.
   *
   * @param sender such as a client's connection. When commands queue up, senders share the log
   *     evenly
   */
  CompletableFuture<CommandResult> propose(Command command, @Nullable Object sender);

  /** Proposes a command that may be shed if its outcome would come too late for the caller. */
  default CompletableFuture<CommandResult> proposeFor(Caller caller, Command command) {
    return caller.claim()
        ? propose(command, caller.sender())
        : CompletableFuture.failedFuture(ProposalException.shed(0, "the caller has given up"));
  }

  /** Proposes a command of the node itself. */
  default CompletableFuture<CommandResult> propose(Command command) {
    return propose(command, null);
  }

  StorageEngine engine();

  /** To be asked before {@link #engine()} is read: the engine lacks what is locked. */
  Locks locks();

  /** Tells which keys of a view of {@link #engine()} are still as it shows them. */
  RecentChanges changes();

  /** What the shard keeps of transactions now; a view, which entries change meanwhile. */
  Collection<Intent> intents();

  /** The heap that those intents take. */
  IntentMemory intentMemory();

  /** The time by which the shard's keys expire, as this replica counts it now. */
  long clockMillis();

  /** Until a key that readers still see expires: at least 1, but 0 without a TTL. */
  default long millisLeft(long expiresAt) {
    return expiresAt == 0 ? 0 : Math.max(1, expiresAt - clockMillis());
  }

  /**
   * Whether a key that readers still see had expired when a call arrived, by this replica's clock.
   * Only a later time in the log hides the key; see {@link #logTime}.
   *
   * @param arrivalNanos by the platform's monotonic clock
   */
  boolean isOverdue(long expiresAt, long arrivalNanos);

  /**
   * Logs the shard's present time, if this replica leads and that is not under way. Returns at
   * once.
   *
   * @param logged runs on the applying thread once a time is logged, which may be one that was
   *     under way. It replaces the callback of an earlier call.
   */
  void logTime(Runnable logged);

  /** By which views keep the logged time still. */
  ClockPauses clockPauses();

  /**
   * The first key that the shard has given to another one; null when it never did. To be asked
   * after a read of {@link #engine()}: what was found from here on counts for nothing.
   */
  @Nullable Slice end();

  /** Statistics of this moment; those about Raft are the group's. */
  ReplicaState state();

  /** A read hit data that cannot be read: the replica is to be repaired. */
  void damaged(CorruptionException cause);

  /** Makes what is applied durable in files. */
  CompletableFuture<LogPosition> flush();
}
