package io.silkkv.node.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.ResultCodec;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.Applied;
import io.silkkv.v1.PartResponse;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteResponse;
import org.jspecify.annotations.Nullable;

/** From the outcome of a write or commit to its answer. */
final class Outcomes {
  private Outcomes() {}

  static void answer(PendingCall call, CommandResult outcome, long shardId) {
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
      call.fail(Updates.rejection(call.write(), rejected));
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

  /**
   * Answers the step of a transaction.
   *
   * @param end see {@code PartResponse}; null for none
   */
  static void answerPart(PendingCall call, CommandResult result, @Nullable ByteString end) {
    call.answer(
        StreamReply.newBuilder()
            .setPart(
                PartResponse.newBuilder()
                    .setResult(UnsafeByteOperations.unsafeWrap(ResultCodec.encode(result)))
                    .setEnd(end == null ? ByteString.EMPTY : end)));
  }
}
