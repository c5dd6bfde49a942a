package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Condition;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.Session;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;

/**
 * Keeps a write that ended with an unknown outcome from being applied later. It carries that
 * write's session number, and conditions that never hold. The shard takes whichever of the two
 * comes second for a retry of the first.
 */
final class FenceOperation extends Operation<Boolean> {
  private final Target write;

  /** The write to keep out, and a key that it changes. */
  record Target(Session session, ByteString key) {}

  FenceOperation(Target write, long deadlineNanos) {
    super(deadlineNanos, 0);
    this.write = write;
    ofTheClient();
    chargeToken();
  }

  @Override
  Shard target(ShardMap map) {
    return map.find(write.key());
  }

  @Override
  void fill(StreamCall.Builder call, RequestHeader header) {
    ByteString key = write.key();
    call.setWrite(
        WriteRequest.newBuilder()
            .setHeader(header)
            .setSession(write.session())
            .addConditions(Condition.newBuilder().setKey(key).setAbsent(true))
            .addConditions(Condition.newBuilder().setKey(key).setPresent(true))
            .addMutations(
                Mutation.newBuilder().setDelete(Mutation.Delete.newBuilder().setKey(key))));
  }

  @Override
  boolean accepts(StreamReply reply) {
    return reply.hasWrite();
  }

  @Override
  Boolean decode(StreamReply reply) {
    return true;
  }

  @Override
  String name() {
    return "fence";
  }
}
