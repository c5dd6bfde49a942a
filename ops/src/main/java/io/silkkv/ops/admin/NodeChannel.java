package io.silkkv.ops.admin;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.silkkv.router.CallFailures;
import io.silkkv.router.names.Addressee;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A command's channel to one node. A unary call that has certainly not arrived is repeated through
 * a relay. That costs little, because gRPC fails calls at once while an address stays out of reach.
 * If the relay does not deliver either, the call fails as the direct one did, and {@link
 * FailedCalls} tells how the relay failed. Thread-safe.
 */
final class NodeChannel extends Channel {
  private final Channel direct;
  private final Supplier<@Nullable Channel> relayed;

  /**
   * @param relayed gives null while no endpoint is known to relay
   */
  NodeChannel(Channel direct, Supplier<@Nullable Channel> relayed) {
    this.direct = direct;
    this.relayed = relayed;
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    return method.getType() == MethodDescriptor.MethodType.UNARY
        ? new Call<>(method, options)
        : direct.newCall(method, options);
  }

  @Override
  public String authority() {
    return direct.authority();
  }

  /** Sends nothing before it has the whole request, which it may need twice. */
  private final class Call<Q, A> extends ClientCall<Q, A> {
    private final MethodDescriptor<Q, A> method;
    private final CallOptions options;

    // The caller writes these three before the first attempt starts.
    private final Metadata headers = new Metadata();
    private @Nullable Listener<A> listener;
    private @Nullable Q request;

    @GuardedBy("this")
    private @Nullable ClientCall<Q, A> attempt;

    @GuardedBy("this")
    private boolean cancelled;

    Call(MethodDescriptor<Q, A> method, CallOptions options) {
      this.method = method;
      this.options = options;
    }

    @Override
    public void start(Listener<A> listener, Metadata headers) {
      this.listener = listener;
      this.headers.merge(headers);
    }

    /** Each attempt asks for the one answer by itself. */
    @Override
    public void request(int messages) {}

    @Override
    public void sendMessage(Q message) {
      request = message;
    }

    @Override
    public void halfClose() {
      send(direct, null);
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
      ClientCall<Q, A> current;
      synchronized (this) {
        cancelled = true;
        current = attempt;
      }
      if (current != null) {
        current.cancel(message, cause);
      }
    }

    /**
     * @param first how the direct attempt failed; null if this is that attempt
     */
    private void send(Channel route, @Nullable StatusRuntimeException first) {
      Listener<A> caller = Objects.requireNonNull(listener);
      Metadata own = new Metadata();
      own.merge(headers);
      ClientCall<Q, A> call = route.newCall(method, options);
      call.start(
          new Listener<>() {
            @Override
            public void onMessage(A answer) {
              caller.onMessage(answer);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              StatusRuntimeException end = status.asRuntimeException(trailers);
              if (status.isOk() || !FailedCalls.hasNotArrived(end) || isCancelled()) {
                caller.onClose(status, trailers);
              } else {
                missed(end, first);
              }
            }
          },
          own);
      call.request(1);
      call.sendMessage(Objects.requireNonNull(request));
      call.halfClose();
      synchronized (this) {
        attempt = call;
      }
      if (isCancelled()) {
        call.cancel("cancelled while it was sent", null);
      }
    }

    private void missed(StatusRuntimeException last, @Nullable StatusRuntimeException first) {
      Channel detour = first == null ? relayed.get() : null;
      if (detour != null) {
        send(detour, last);
        return;
      }
      StatusRuntimeException failure = first == null ? last : first;
      Metadata trailers = Objects.requireNonNull(failure.getTrailers());
      if (Addressee.wasNotRelayed(last.getTrailers())) {
        FailedCalls.noteRelayFailure(trailers, CallFailures.describe(last));
      } else if (first == null || Addressee.isWrongNode(last.getTrailers())) {
        FailedCalls.noteThatNoNodeRelays(trailers);
      }
      Objects.requireNonNull(listener).onClose(failure.getStatus(), trailers);
    }

    private synchronized boolean isCancelled() {
      return cancelled;
    }
  }
}
