package io.silkkv.node.rpc.commit;

import com.google.protobuf.ByteString;
import io.silkkv.node.rpc.call.Bytes;
import io.silkkv.node.rpc.call.Failures;
import io.silkkv.node.rpc.call.PendingCall;
import io.silkkv.node.rpc.route.ShardLocator;
import io.silkkv.node.rpc.wait.CallWork;
import io.silkkv.node.rpc.write.Commands;
import io.silkkv.node.rpc.write.WritePath;
import io.silkkv.node.rpc.write.WriteReplies;
import io.silkkv.node.transaction.Answer;
import io.silkkv.node.transaction.Transactions;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.EntryFormatException;
import io.silkkv.raftsm.command.TransactionStep;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.Routing;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.BatchGetResponse;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits, snapshot gets, and the steps that their coordinators send. The leader of the first key's
 * shard coordinates: where one group has all the keys, no step then leaves the node. Thread-safe.
 *
 * @param writes for a commit within one shard, which is an ordinary write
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

  public void commit(PendingCall call) {
    WriteRequest request = call.write();
    ShardMap map = locator.map();
    if (refuses(call, Commands.checkCommit(request, limits))) {
      return;
    }
    ByteString homeKey = Routing.homeKey(request);
    Shard home = map.find(homeKey);
    if (!locator.fits(call, map, home, homeKey)) {
      return;
    }
    long shards = shards(map, Routing.keys(request));
    if (shards == 1 && !Transactions.needsSeveralEntries(map, request)) {
      writes.write(call, home);
    } else if (coordinates(call, home, shards)) {
      answer(call, home, transactions.commit(calls.partsOf(call), map, request));
    }
  }

  public void snapshotGet(PendingCall call) {
    BatchGetRequest request = call.call().getSnapshotGet();
    ShardMap map = locator.map();
    if (refuses(call, limits.checkSnapshot(request))) {
      return;
    }
    if (request.getKeysCount() == 0) {
      call.answer(StreamReply.newBuilder().setBatchGet(BatchGetResponse.getDefaultInstance()));
      return;
    }
    Shard home = map.find(request.getKeys(0));
    if (locator.fits(call, map, home, request.getKeys(0))
        && coordinates(call, home, shards(map, request.getKeysList().stream()))) {
      answer(call, home, transactions.snapshotGet(calls.partsOf(call), map, request.getKeysList()));
    }
  }

  public void part(PendingCall call) {
    TransactionStep step;
    try {
      step = StepProposer.step(call);
    } catch (EntryFormatException e) {
      call.fail(Failures.badField("step", String.valueOf(e.getMessage())));
      return;
    }
    WriteRequest write = call.write();
    ShardMap map = locator.map();
    boolean empty =
        write.getMutationsCount() + write.getConditionsCount() == 0 && !write.hasCloseSession();
    if (refuses(call, empty ? null : Commands.checkCommit(write, limits))) {
      return;
    }
    Shard shard = map.find(Bytes.byteString(step.key()));
    if (step instanceof TransactionStep.Prepare prepare
        && !shard.contains(Bytes.byteString(prepare.span().last()))) {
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

  private static long shards(ShardMap map, Stream<ByteString> keys) {
    return keys.map(key -> map.find(key).shardId()).distinct().count();
  }

  /** Whether this node does; if not, the call is forwarded or answered. */
  private boolean coordinates(PendingCall call, Shard home, long shards) {
    if (shards > Limits.TRANSACTION_SHARDS) {
      call.fail(
          KvErrors.badField(
              Reason.BATCH_TOO_LARGE,
              call.isWrite() ? "mutations" : "keys",
              "the keys lie in "
                  + shards
                  + " shards, the limit of a transaction is "
                  + Limits.TRANSACTION_SHARDS
                  + ": split it"));
      return false;
    }
    return writes.leaderHere(call, home) != null && work.admit(call);
  }

  private void answer(PendingCall call, Shard home, CompletableFuture<Answer> outcome) {
    var unused =
        outcome.whenComplete(
            (answer, failure) -> {
              if (answer instanceof Answer.Read read) {
                call.answer(StreamReply.newBuilder().setBatchGet(read.values()));
              } else if (answer instanceof Answer.Failed failed) {
                call.fail(failed.error());
              } else if (answer instanceof Answer.Logged logged
                  && !answer.is(CommandResult.Moved.class)) {
                WriteReplies.answer(call, logged.result(), home.shardId());
              } else if (failure == null) {
                locator.moved(call, home.shardId());
              } else if (!call.isAnswered()) {
                LOG.warn("A transaction failed", failure);
                call.fail(Failures.internal(call, "a transaction"));
              }
            });
  }
}
