package io.silkkv.node.rpc.write;

import io.silkkv.node.rpc.call.PendingCall;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.Applied;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteResponse;

/** Turns the log's result of a write or commit into its reply. */
public final class WriteReplies {
  private WriteReplies() {}

  public static void answer(PendingCall call, CommandResult outcome, long shardId) {
    // A commit has a version only by the luck of lying in one shard.
    boolean versioned = call.call().hasWrite();
    if (outcome instanceof CommandResult.Applied applied) {
      reply(
          call,
          WriteResponse.newBuilder()
              .setApplied(true)
              .setVersion(versioned ? applied.version() : 0));
    } else if (outcome instanceof CommandResult.Counted counted) {
      reply(
          call,
          WriteResponse.newBuilder()
              .setApplied(true)
              .setVersion(versioned ? counted.version() : 0)
              .addAllCounters(counted.values()));
    } else if (outcome instanceof CommandResult.Rejected rejected) {
      call.fail(UpdateErrors.rejection(call.write(), rejected));
    } else if (outcome instanceof CommandResult.ConditionFailed failed) {
      reply(
          call,
          WriteResponse.newBuilder()
              .setFailedCondition(failed.index())
              .setFoundVersion(failed.foundVersion()));
    } else {
      call.fail(
          KvErrors.detail(
              Reason.SESSION_EXPIRED,
              Applied.MAYBE,
              "shard "
                  + shardId
                  + " has forgotten the outcome of sequence "
                  + call.write().getSession().getSequence()
                  + " of this client"));
    }
  }

  static void reply(PendingCall call, WriteResponse.Builder response) {
    call.answer(StreamReply.newBuilder().setWrite(response));
  }
}
