package io.silkkv.raftsm.ratis.transport;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Gives up the connections of one of Ratis' clients when another peer answers on them. Ratis would
 * only open one stream after the other there. Thread-safe.
 */
final class WrongPeer implements ClientInterceptor {
  /** How the {@link VoteGuard} of every release begins to refuse a request for another peer. */
  static final String REFUSAL = "this is peer ";

  /** A name may lead to the wrong peer for long, as to the successor of one that lost its disk. */
  private static final long MIN_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Runnable reconnect;
  private final LongSupplier nanoTime;
  private final long createdAt;
  private final AtomicBoolean givenUp = new AtomicBoolean();

  /**
   * @param reconnect is run at most once, and must not wait
   */
  WrongPeer(Runnable reconnect, LongSupplier nanoTime) {
    this.reconnect = reconnect;
    this.nanoTime = nanoTime;
    this.createdAt = nanoTime.getAsLong();
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<R> caller, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(caller) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                super.onClose(status, trailers);
                closed(status);
              }
            },
            headers);
      }
    };
  }

  private void closed(Status status) {
    if (String.valueOf(status.getDescription()).startsWith(REFUSAL)
        && nanoTime.getAsLong() - createdAt >= MIN_AGE_NANOS
        && givenUp.compareAndSet(false, true)) {
      reconnect.run();
    }
  }
}
