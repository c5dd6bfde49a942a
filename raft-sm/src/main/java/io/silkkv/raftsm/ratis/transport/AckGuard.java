package io.silkkv.raftsm.ratis.transport;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Holds back an acknowledgement until its entries are durable. Ratis answers at once for entries
 * that are in its cache, so a request that is repeated on a new stream overtakes the fsync of the
 * first. That is rare, and Ratis has no signal for it: the replying thread polls. Thread-safe.
 */
final class AckGuard implements ServerInterceptor {
  private static final long POLL_NANOS = 1_000_000;

  /** About a second; then the leader is asked to send the entries again. */
  private static final int POLLS = 1_000;

  private final Function<RaftGroupId, OptionalLong> durableIndex;

  /**
   * @param durableIndex empty for a group that stops
   */
  AckGuard(Function<RaftGroupId, OptionalLong> durableIndex) {
    this.durableIndex = durableIndex;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return next.startCall(
        new SimpleForwardingServerCall<>(call) {
          @SuppressWarnings("unchecked") // R is the type that was tested for.
          @Override
          public void sendMessage(R message) {
            if (message instanceof AppendEntriesReplyProto reply && reply.getMatchIndex() >= 0) {
              truthful(reply).ifPresent(sent -> super.sendMessage((R) sent));
            } else {
              super.sendMessage(message);
            }
          }
        },
        headers);
  }

  /** What may be sent for an acknowledgement; nothing when the group stops. */
  private Optional<AppendEntriesReplyProto> truthful(AppendEntriesReplyProto reply) {
    RaftGroupId group = RaftGroupId.valueOf(reply.getServerReply().getRaftGroupId().getId());
    for (int polls = 0; ; polls++) {
      OptionalLong durable = durableIndex.apply(group);
      if (durable.isEmpty()) {
        return Optional.empty();
      }
      if (durable.getAsLong() >= reply.getMatchIndex()) {
        return Optional.of(reply);
      }
      if (polls == POLLS) {
        return Optional.of(
            reply.toBuilder()
                .setResult(AppendEntriesReplyProto.AppendResult.INCONSISTENCY)
                .setNextIndex(durable.getAsLong() + 1)
                .setMatchIndex(-1)
                .build());
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }
}
