package io.silkkv.node.serve.rpc.commit;

import com.google.protobuf.ByteString;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.route.ShardLocator;
import io.silkkv.node.serve.rpc.wait.CallWork;
import io.silkkv.node.serve.rpc.write.WriteCommands;
import io.silkkv.node.serve.rpc.write.WritePath;
import io.silkkv.node.serve.rpc.write.WriteReplies;
import io.silkkv.node.serve.transaction.Answer;
import io.silkkv.node.serve.transaction.Transactions;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.EntryFormatException;
import io.silkkv.raftsm.command.TransactionStep;
import io.silkkv.router.Limits;
import io.silkkv.router.Routing;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.WriteRequest;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches, and the steps that their coordinators send. The leader of the first key's shard
 * coordinates: where one group has all the keys, no step then leaves the node. Thread-safe.
 *
 * @param writes for a batch that fits one shard and one log entry
 * @param steps ends in a {@link StepProposer}
 */
public record TransactionPath(
    Limits limits,
    ShardLocator locator,
    WritePath writes,
    WritePath steps,
    CallWork work,
    Transactions transactions,
    TransactionCalls calls) {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionPath.class);

  /** Serves both {@code Write} and {@code Commit}. */
  public void write(PendingCall call) {
    WriteRequest request = call.write();
    ShardMap map = locator.map();
    ErrorDetail fault = WriteCommands.check(request, limits);
    PendingCall rewritten = RewrittenBatch.of(call, fault, map, work);
    if (rewritten != null) {
      write(rewritten);
      return;
    } else if (refuses(call, fault != null ? fault : RewrittenBatch.unsupported(request, map))) {
      return;
    }
    ByteString homeKey =
        request.hasCloseSession() ? request.getCloseSession().getKey() : Routing.homeKey(request);
    Shard home = map.find(homeKey);
    if (!locator.fits(call, map, home, homeKey)) {
      return;
    }
    if (Routing.isIn(home, request) && !Transactions.needsSeveralEntries(map, request)) {
      writes.write(call, home);
    } else if (coordinates(call, home)) {
      answer(call, home, transactions.commit(calls.partsOf(call), map, request));
    }
  }

  public void part(PendingCall call) {
    TransactionStep step;
    try {
      step = StepProposer.step(call);
    } catch (EntryFormatException e) {
      call.fail(CallErrors.badField("step", String.valueOf(e.getMessage())));
      return;
    }
    WriteRequest write = call.write();
    ShardMap map = locator.map();
    if (refuses(call, checkPart(write))) {
      return;
    }
    Shard shard = map.find(ByteStrings.byteString(step.key()));
    ByteString end = shard.end();
    if (step instanceof TransactionStep.Prepare prepare
        && end != null
        && prepare.span().reaches(ByteStrings.slice(end))) {
      // One of the two nodes has an old map.
      locator.refreshSoon();
      StepProposer.reply(call, new CommandResult.Moved(), null);
    } else {
      steps.write(call, shard);
    }
  }

  /** Fails the call if there is a fault. */
  private static boolean refuses(PendingCall call, @Nullable ErrorDetail fault) {
    if (fault != null) {
      call.fail(fault);
    }
    return call.isAnswered();
  }

  /** The coordinator has applied the node's limits, and a shard's bounds may exceed those. */
  private static @Nullable ErrorDetail checkPart(WriteRequest write) {
    if (write.hasCloseSession()) {
      return CallErrors.badField("close_session", "a step cannot close a session: send a write");
    }
    return write.getMutationsCount() + write.getConditionsCount() == 0
        ? null
        : WriteCommands.check(write, Limits.DEFAULT);
  }

  /** Whether this node does; if not, the call is forwarded or answered. */
  private boolean coordinates(PendingCall call, Shard home) {
    return writes.leaderHere(call, home) != null && work.admit(call);
  }

  private void answer(PendingCall call, Shard home, CompletableFuture<Answer> outcome) {
    var _ =
        outcome.whenComplete((answer, failure) -> {
          if (answer instanceof Answer.Failed failed) {
            call.fail(failed.error());
          } else if (answer instanceof Answer.Logged logged
              && !answer.is(CommandResult.Moved.class)) {
            WriteReplies.answer(call, logged.result(), home.shardId(), locator);
          } else if (failure == null) {
            locator.moved(call, home.shardId());
          } else if (!call.isAnswered()) {
            LOG.warn("A transaction failed", failure);
            call.fail(CallErrors.internal(call, "a transaction"));
          }
        });
  }
}
