package io.silkkv.client;

import io.silkkv.router.Routing;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;

/**
 * Checks that conditions hold at one moment. It changes nothing, so it needs no session or write
 * order.
 */
final class CheckOperation extends Operation<CommitResult> {
  private final WriteRequest conditions;

  CheckOperation(WriteRequest conditions, long deadlineNanos) {
    super(deadlineNanos, conditions.getSerializedSize());
    this.conditions = conditions;
  }

  @Override
  Shard target(ShardMap map) {
    return map.find(Routing.homeKey(conditions));
  }

  @Override
  void fill(StreamCall.Builder call, RequestHeader header) {
    call.setCommit(conditions.toBuilder().setHeader(header));
  }

  @Override
  boolean accepts(StreamReply reply) {
    return reply.hasWrite();
  }

  @Override
  CommitResult decode(StreamReply reply) {
    return CommitResult.of(WriteResult.of(conditions, reply.getWrite()));
  }

  @Override
  String name() {
    return "commit";
  }

  @Override
  String what() {
    return "check of a transaction's reads";
  }
}
