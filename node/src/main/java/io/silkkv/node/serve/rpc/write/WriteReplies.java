package io.silkkv.node.serve.rpc.write;

import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.route.ShardLocator;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.Applied;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.util.stream.LongStream;

/** Turns the log's result of a batch into its reply. */
public final class WriteReplies {
  private WriteReplies() {}

  public static void answer(
      PendingCall call, CommandResult outcome, long shardId, ShardLocator locator) {
    switch (outcome) {
      case CommandResult.Applied applied ->
          reply(call, consecutive(call.write(), applied.version()));
      case CommandResult.Counted counted ->
          reply(
              call, consecutive(call.write(), counted.version()).addAllCounters(counted.values()));
      case CommandResult.Written written ->
          reply(call, placed(call.write(), written).addAllCounters(written.counters()));
      case CommandResult.Unsettled _ -> locator.awaitVersions(call, KvErrors.versionsPending());
      case CommandResult.Rejected rejected ->
          call.fail(UpdateErrors.rejection(call.write(), rejected));
      case CommandResult.ConditionFailed failed ->
          reply(
              call,
              WriteResponse.newBuilder()
                  .setFailedCondition(failed.index())
                  .setFoundVersion(failed.foundVersion()));
      default ->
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

  /**
   * Of a batch whose changes each took one sequence of one shard.
   *
   * @param last 0 after a second phase that nobody has waited for
   */
  private static WriteResponse.Builder consecutive(WriteRequest batch, long last) {
    int count = batch.getMutationsCount();
    WriteResponse.Builder response =
        WriteResponse.newBuilder().setApplied(true).setVersion(count == 0 ? 0 : last);
    if (last != 0 && KeyVersions.areWanted(batch)) {
      KeyVersions.add(batch, LongStream.rangeClosed(last - count + 1, last).toArray(), response);
    }
    return response;
  }

  private static WriteResponse.Builder placed(WriteRequest batch, CommandResult.Written written) {
    long[] given = written.versions().toArray(batch.getMutationsCount());
    WriteResponse.Builder response =
        WriteResponse.newBuilder()
            .setApplied(true)
            .setVersion(written.version() != 0 ? written.version() : given[given.length - 1]);
    if (KeyVersions.areWanted(batch)) {
      KeyVersions.add(batch, given, response);
    }
    return response;
  }

  private static void reply(PendingCall call, WriteResponse.Builder response) {
    call.answer(StreamReply.newBuilder().setWrite(response));
  }
}
