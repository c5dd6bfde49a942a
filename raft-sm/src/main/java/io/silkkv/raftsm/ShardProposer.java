package io.silkkv.raftsm;

import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.raftsm.apply.RangePrecheck;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.Ingest;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.propose.ProposalException.Reason;
import io.silkkv.raftsm.queue.Caller;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Checks the commands and ingests of one shard, gives commands their timestamp, and passes both to
 * the group that carries the shard. Thread-safe; nothing here blocks.
 */
final class ShardProposer {
  private static final long INGEST_RETRY_MILLIS = 20;
  private static final long PRECHECK_RETRY_MILLIS = 20;

  private final ShardReplica replica;
  private final long shardId;
  private final StorageEngine engine;
  private final String name;
  private final ShardExpiry expiry;
  private final LongAdder proposedCommands = new LongAdder();

  /** Whether an ingest is in flight. One at a time, so that admission sees what the last did. */
  private final AtomicBoolean ingesting = new AtomicBoolean();

  /** Never false again. */
  private volatile boolean closed;

  ShardProposer(ShardReplica replica, String name, ShardExpiry expiry) {
    this.replica = replica;
    this.shardId = replica.shardId();
    this.engine = replica.engine();
    this.name = name;
    this.expiry = expiry;
  }

  /** See {@link ShardReplica#propose(Command, Object)}. */
  CompletableFuture<CommandResult> propose(
      Command command, @Nullable Object sender, @Nullable Caller caller) {
    if (!needsPrecheck(command)) {
      return append(command, sender, caller);
    }
    CompletableFuture<CommandResult> result = new CompletableFuture<>();
    try {
      var _ =
          CompletableFuture.supplyAsync(
                  () -> prechecked(command), replica.group().hosted().state().readers())
              .thenCompose(checked -> append(checked, sender, caller))
              .whenComplete((outcome, failure) -> {
                if (failure == null) {
                  result.complete(outcome);
                } else {
                  result.completeExceptionally(
                      Objects.requireNonNullElse(failure.getCause(), failure));
                }
              });
    } catch (RejectedExecutionException full) {
      result.completeExceptionally(
          ProposalException.retryAfter(
              Reason.OVERLOADED,
              PRECHECK_RETRY_MILLIS,
              name + " has too many ranges to check; retry later"));
    }
    return result;
  }

  private boolean needsPrecheck(Command command) {
    try {
      return RangePrecheck.isNeeded(command, engine) && replica.leads() && engine.keepsVersions();
    } catch (EngineClosedException replaced) {
      return false;
    }
  }

  private Command prechecked(Command command) {
    try {
      return RangePrecheck.of(command, engine);
    } catch (EngineException unreadable) {
      // It means the same unchecked, and applying handles the fault.
      return command;
    }
  }

  private CompletableFuture<CommandResult> append(
      Command command, @Nullable Object sender, @Nullable Caller caller) {
    GroupReplica now = replica.group();
    ProposalException refusal = notLeading(now);
    if (refusal == null && command.comparesVersions() && !engine.keepsVersions()) {
      refusal =
          ProposalException.of(
              Reason.NO_VERSIONS,
              name
                  + " keeps no versions of keys (engine.key-versions is false), which ifVersion"
                  + " and a transact that writes need; compare values instead");
    }
    if (refusal != null) {
      return CompletableFuture.failedFuture(refusal);
    }
    Command timed = expiry.time().timed(command);
    if (timed == null) {
      return CompletableFuture.failedFuture(expiry.countDowntime());
    }
    CompletableFuture<CommandResult> result = now.propose(shardId, timed, sender, caller);
    if (!result.isCompletedExceptionally()) {
      proposedCommands.increment();
    }
    return result;
  }

  private @Nullable ProposalException notLeading(GroupReplica now) {
    return closed
        ? ProposalException.of(Reason.CLOSED, name + " is closed on this node")
        : now.refusals().notLeading(name);
  }

  /** See {@link ShardReplica#ingest}. */
  CompletableFuture<CommandResult> ingest(Ingest ingest) {
    GroupReplica now = replica.group();
    boolean staged = now.hosted().state().stores().staged().has(ingest);
    var entry = new LogEntry.Ingestion(now.now(), now.sessionBytes(), shardId, ingest, staged);
    byte[] bytes = EntryCodec.entry(entry);
    ProposalException refusal = admitIngest(now);
    if (refusal != null) {
      return CompletableFuture.failedFuture(refusal);
    }
    // A caller's timeout must not keep the flag set.
    return now.append(entry, bytes).whenComplete((done, failure) -> ingesting.set(false)).copy();
  }

  private @Nullable ProposalException admitIngest(GroupReplica now) {
    ProposalException refusal = notLeading(now);
    refusal = refusal == null ? now.refusals().refusal(shardId) : refusal;
    if (refusal != null) {
      return refusal;
    }
    try {
      return engine.acceptsIngest() && ingesting.compareAndSet(false, true)
          ? null
          : ProposalException.retryAfter(
              Reason.OVERLOADED,
              INGEST_RETRY_MILLIS,
              name + " is busy with earlier SST files; retry later");
    } catch (EngineClosedException replaced) {
      return GroupRefusals.notServed(shardId);
    }
  }

  long proposedCommands() {
    return proposedCommands.sum();
  }

  /** Refuses new commands. */
  void close() {
    closed = true;
  }
}
