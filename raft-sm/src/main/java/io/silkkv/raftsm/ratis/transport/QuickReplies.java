package io.silkkv.raftsm.ratis.transport;

import java.util.concurrent.Executor;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Lets a leader count a follower's acknowledgement on the event loop. A refusal may wait for the
 * appender, which may be reading the disk, so it goes to a pool. Thread-safe.
 */
final class QuickReplies implements ClientInterceptor {
  /**
   * Unsent bytes of a stream from which the appender polls in sleeps of 1 ms. gRPC's 32 KiB are
   * less than a usual entry. This is one full entry of small commands.
   */
  private static final int UNSENT_BYTES = 256 << 10;

  private final LeaseLength lease;
  private final Executor pool;

  QuickReplies(LeaseLength lease, Executor pool) {
    this.lease = lease;

    this.pool = pool;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    if (!QuickAppends.appends(method)) {
      return next.newCall(method, options);
    }
    ClientCall<Q, R> call =
        next.newCall(
            method, options.withExecutor(Runnable::run).withOnReadyThreshold(UNSENT_BYTES));
    return new SimpleForwardingClientCall<>(call) {
      @Override
      public void start(Listener<R> appender, Metadata headers) {
        LoopOrPool callbacks =
            new LoopOrPool(pool, failure -> call.cancel("a reply was not handled", failure));
        super.start(new Replies<>(appender, callbacks), headers);
      }
    };
  }

  private final class Replies<R> extends ClientCall.Listener<R> {
    private final ClientCall.Listener<R> appender;
    private final LoopOrPool callbacks;

    Replies(ClientCall.Listener<R> appender, LoopOrPool callbacks) {
      this.appender = appender;
      this.callbacks = callbacks;
    }

    @Override
    public void onHeaders(Metadata headers) {
      lease.limitBy(headers);
      callbacks.run(() -> true, () -> appender.onHeaders(headers));
    }

    @Override
    public void onMessage(R message) {
      callbacks.run(
          () ->
              message instanceof AppendEntriesReplyProto reply
                  && reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS,
          () -> appender.onMessage(message));
    }

    @Override
    public void onReady() {
      callbacks.run(() -> true, appender::onReady);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      callbacks.onPool(() -> appender.onClose(status, trailers));
    }
  }
}
