package io.silkkv.node.serve.rpc.write;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.cluster.load.HotKeys;
import io.silkkv.node.platform.latency.Stage;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.CallRefusedException;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.route.Forwarder;
import io.silkkv.node.serve.rpc.route.ShardLocator;
import io.silkkv.node.serve.rpc.wait.CallWork;
import io.silkkv.node.serve.rpc.wait.LockWaits;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.propose.EntryTimes;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.propose.TimedOutcome;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.Shard;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts an admitted write into its shard's log, and answers with the result. That arrives on the
 * thread that applies the log, which only builds the small reply and leaves sending it to others.
 *
 * <p>A write does not look for the locks of transactions. The log rejects one that meets a lock,
 * and only then does it go to {@link LockWaits}. Thread-safe.
 */
public class WriteProposer {
  private static final Logger LOG = LoggerFactory.getLogger(WriteProposer.class);

  protected final ShardLocator locator;
  protected final LockWaits locks;
  private final Forwarder forwarder;
  private final CallWork work;
  private final HotKeys hotKeys;

  public WriteProposer(
      ShardLocator locator, Forwarder forwarder, CallWork work, LockWaits locks, HotKeys hotKeys) {
    this.locator = locator;
    this.forwarder = forwarder;
    this.work = work;
    this.locks = locks;
    this.hotKeys = hotKeys;
  }

  final void propose(PendingCall call, Shard shard, Replica replica) {
    if (!call.hold()) {
      return;
    }
    try {
      begin(call, shard, replica);
    } catch (RuntimeException e) {
      end(call, shard, replica, null, e);
    }
  }

  /** Makes the command of a held call, and proposes it now or once its keys are unlocked. */
  protected void begin(PendingCall call, Shard shard, Replica replica) {
    Command asked = meantFor(replica, WriteCommands.ofBatch(call.write()));
    Command command = asked.touches() ? asked.reportingTouches() : asked;
    // A retry has mostly met a lock before. Another entry would only say so again.
    if (call.retries() > 0 && !replica.locks().isEmpty()) {
      whenUnlocked(call, shard, replica, command);
    } else {
      atOnce(call, shard, replica, command);
    }
  }

  /**
   * Version 0 is that of an absent key. An engine without versions shows it for every key, so there
   * the condition stays, and the replica refuses it.
   */
  protected static Command meantFor(Replica replica, Command command) {
    return command.comparesVersions() && replica.engine().keepsVersions()
        ? command.withVersionZeroAsAbsent()
        : command;
  }

  /** Whether a command that meets a lock waits for it, instead of reporting it. */
  protected boolean waitsIfLocked() {
    return true;
  }

  /** Hands a command to the replica. */
  protected CompletableFuture<CommandResult> append(
      PendingCall call, Replica replica, Command command) {
    return replica.proposeFor(call, command);
  }

  /** Answers the call with the log's result, or routes it again. */
  protected void answer(PendingCall call, Shard shard, Replica replica, CommandResult result) {
    if (result instanceof CommandResult.Moved || missedSplit(call, shard, replica)) {
      locator.moved(call, shard.shardId());
    } else if (result instanceof CommandResult.Locked) {
      locks.routeAgain(call);
    } else {
      WriteReplies.answer(call, result, shard.shardId(), locator);
    }
  }

  protected final void atOnce(PendingCall call, Shard shard, Replica replica, Command command) {
    CompletableFuture<CommandResult> outcome = log(call, replica, command);
    // Not whenComplete: it would wrap each refusal of an overload, with a stack trace.
    var _ =
        outcome.<@Nullable Void>handle((result, failure) -> {
          count(call, outcome, result);
          if (result instanceof CommandResult.Locked && waitsIfLocked()) {
            whenUnlocked(call, shard, replica, command);
          } else {
            end(call, shard, replica, result, failure);
          }
          return null;
        });
  }

  /** Proposes a command once its keys are free, and again whenever it meets a new lock. */
  protected final void whenUnlocked(
      PendingCall call, Shard shard, Replica replica, Command command) {
    Supplier<CompletableFuture<CommandResult>> attempt =
        () -> {
          CompletableFuture<CommandResult> outcome = log(call, replica, command);
          return outcome.whenComplete((result, failure) -> {
            count(call, outcome, result);
            if (result instanceof CommandResult.Locked) {
              work.enter(call, Stage.LOCK);
            }
          });
        };
    var _ =
        locks
            .write(call, replica, command, attempt)
            .whenComplete((result, failure) -> end(call, shard, replica, result, failure));
  }

  private CompletableFuture<CommandResult> log(PendingCall call, Replica replica, Command command) {
    work.enter(call, Stage.OTHER);
    try {
      call.awaitsEntry();
      return append(call, replica, command);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Records the times of the entry, and the keys that writers compete for. */
  private void count(
      PendingCall call, CompletableFuture<CommandResult> outcome, @Nullable CommandResult result) {
    EntryTimes times = outcome instanceof TimedOutcome timed ? timed.times() : null;
    if (times != null) {
      call.timeline().logged(times);
    }
    ContendedKeys.count(call.write(), result, hotKeys);
  }

  /** Lets the call go, and answers it by its result or its failure. */
  protected final void end(
      PendingCall call,
      Shard shard,
      Replica replica,
      @Nullable CommandResult result,
      @Nullable Throwable failure) {
    call.letGo();
    if (result == null) {
      refused(call, shard, CallErrors.unwrap(Objects.requireNonNull(failure)));
    } else {
      answer(call, shard, replica, result);
    }
  }

  /** Whether a close missed the session's copy in a new shard that the map does not show yet. */
  private static boolean missedSplit(PendingCall call, Shard shard, Replica replica) {
    Slice end = call.write().hasCloseSession() ? replica.end() : null;
    return end != null && shard.contains(ByteString.copyFrom(end.toByteArray()));
  }

  private void refused(PendingCall call, Shard shard, Throwable failure) {
    // From here it may be forwarded, and giving up would no longer keep it out of a log.
    boolean _ = call.claim();
    if (failure instanceof CallRefusedException refused) {
      call.fail(refused.error());
    } else if (!(failure instanceof ProposalException refusal)) {
      LOG.warn("Shard {}: a write failed", shard.shardId(), failure);
      call.fail(CallErrors.internal(call, "a write to shard " + shard.shardId()));
    } else if (refusal.reason() == ProposalException.Reason.NOT_LEADER && !refusal.maybeApplied()) {
      forwarder.forward(call, shard);
    } else if (!refusal.isShed() || !call.shedIfOver(work.now())) {
      locator.refused(call, shard.shardId(), refusal);
    }
  }
}
