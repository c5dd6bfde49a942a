package io.silkkv.node.serve.rpc.commit;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.cluster.load.HotKeys;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.route.Forwarder;
import io.silkkv.node.serve.rpc.route.ShardLocator;
import io.silkkv.node.serve.rpc.wait.CallWork;
import io.silkkv.node.serve.rpc.wait.LockWaits;
import io.silkkv.node.serve.rpc.write.WriteCommands;
import io.silkkv.node.serve.rpc.write.WriteProposer;
import io.silkkv.node.serve.transaction.IntentBudget;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.ResultCodec;
import io.silkkv.raftsm.command.StepCodec;
import io.silkkv.raftsm.command.TransactionStep;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Shard;
import io.silkkv.v1.PartResponse;
import io.silkkv.v1.StreamReply;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the steps of transactions. Their coordinator decides whether they wait for a lock, and
 * gets the log's result as it is. A prepare also needs memory for its intent. Thread-safe.
 */
public final class StepProposer extends WriteProposer {
  private final IntentBudget budget;

  public StepProposer(
      ShardLocator locator,
      Forwarder forwarder,
      CallWork work,
      LockWaits locks,
      HotKeys hotKeys,
      IntentBudget budget) {
    super(locator, forwarder, work, locks, hotKeys);
    this.budget = budget;
  }

  /**
   * The step that a call carries.
   *
   * @throws EntryFormatException when it is none
   */
  static TransactionStep step(PendingCall call) {
    return StepCodec.decode(call.call().getPart().getStep().toByteArray());
  }

  @Override
  protected void begin(PendingCall call, Shard shard, Replica replica) {
    Command command = meantFor(replica, WriteCommands.of(call.write())).as(step(call));
    if (call.call().getPart().getWait()) {
      whenUnlocked(call, shard, replica, command);
    } else if (!command.finishes() && locks.wouldOvertake(call, replica, command)) {
      end(call, shard, replica, new CommandResult.Locked(), null);
    } else {
      atOnce(call, shard, replica, command);
    }
  }

  @Override
  protected boolean waitsIfLocked() {
    return false;
  }

  @Override
  protected CompletableFuture<CommandResult> append(
      PendingCall call, Replica replica, Command command) {
    return budget.propose(replica, command, call);
  }

  @Override
  protected void answer(PendingCall call, Shard shard, Replica replica, CommandResult result) {
    if (call.finishes() && result instanceof CommandResult.Moved) {
      locator.moved(call, shard.shardId());
    } else {
      Slice end = replica.end();
      reply(
          call,
          result,
          KeyOrder.smallerEnd(shard.end(), end == null ? null : ByteStrings.byteString(end)));
    }
  }

  /**
   * Answers the step of a transaction.
   *
   * @param end see {@code PartResponse}; null for none
   */
  public static void reply(PendingCall call, CommandResult result, @Nullable ByteString end) {
    call.answer(
        StreamReply.newBuilder()
            .setPart(
                PartResponse.newBuilder()
                    .setResult(UnsafeByteOperations.unsafeWrap(ResultCodec.encode(result)))
                    .setEnd(end == null ? ByteString.EMPTY : end)));
  }
}
