package io.silkkv.raftsm.ratis.transport;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Limits the threads that a group's append requests can block. On a stalled disk they wait for a
 * lock of Ratis, even after their stream has ended, and the leader keeps opening new streams.
 * Thread-safe.
 */
final class AppendLimit implements ServerInterceptor {
  /** A leader has two streams, and those of its predecessor may not have ended yet. */
  static final int MAX_THREADS = 6;

  /** Threads that handle a request now, by group id. A group without any has no entry. */
  private final ConcurrentMap<ByteString, Integer> threads = new ConcurrentHashMap<>();

  /** Whether no request of the group is being handled, and so none is blocked. */
  boolean isIdle(RaftGroupId group) {
    return !threads.containsKey(group.toByteString());
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      /** The callbacks of a stream run one after the other. */
      private boolean refused;

      @Override
      public void onMessage(Q message) {
        if (!(message instanceof AppendEntriesRequestProto request)) {
          super.onMessage(message);
        } else if (!refused && !tryRun(request, () -> super.onMessage(message))) {
          refused = true;
          call.close(
              Status.UNAVAILABLE.withDescription(
                  "earlier requests still wait for this node's disk"),
              new Metadata());
        }
      }

      @Override
      public void onHalfClose() {
        if (!refused) {
          super.onHalfClose();
        }
      }
    };
  }

  private boolean tryRun(AppendEntriesRequestProto request, Runnable handler) {
    ByteString group = request.getServerRequest().getRaftGroupId().getId();
    boolean admitted = threads.merge(group, 1, Integer::sum) <= MAX_THREADS;
    try {
      if (admitted) {
        handler.run();
      }
      return admitted;
    } finally {
      threads.computeIfPresent(group, (id, count) -> count == 1 ? null : count - 1);
    }
  }
}
