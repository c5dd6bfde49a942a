package io.silkkv.node.serve.access;

import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.silkkv.router.KvErrors;
import io.silkkv.router.RedactedMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;

/**
 * A call that tells about the cluster. Its answer or error loses the keys that the caller may not
 * see, whether this node gives it or relays it. Thread-safe.
 *
 * @param <Q> the request
 * @param <R> the response
 */
final class MaskedCall<Q, R> extends ForwardingServerCall.SimpleForwardingServerCall<Q, R> {
  private final Principal caller;

  MaskedCall(ServerCall<Q, R> call, Principal caller) {
    super(call);
    this.caller = caller;
  }

  /** Wraps the service's listener. */
  Listener<Q> listen(Listener<Q> service) {
    return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(service) {
      @Override
      @SuppressWarnings("unchecked") // the same type as the request's
      public void onMessage(Q request) {
        boolean whole =
            request instanceof GetShardMapRequest asked
                && (asked.getKnownVersion() == RedactedMap.VERSION || caller.confinement() != null);
        // Changes do not fit placeholders.
        super.onMessage(
            whole
                ? (Q) ((GetShardMapRequest) request).toBuilder().clearChangesOf().build()
                : request);
      }
    };
  }

  @Override
  @SuppressWarnings("unchecked") // the same type as the answer's
  public void sendMessage(R answer) {
    if (answer instanceof GetShardMapResponse map) {
      Confinement confinement = caller.confinement();
      super.sendMessage(confinement == null ? answer : (R) confinement.masked(map));
    } else {
      super.sendMessage(caller.isAdmin() ? answer : (R) KeyMask.masked((Message) answer));
    }
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (!status.isOk() && !caller.isAdmin()) {
      ErrorDetail error = KvErrors.fromStatus(status.asException(trailers));
      ErrorDetail masked = KeyMask.masked(error.toBuilder().clearCurrentShards().build());
      if (!masked.equals(error)) {
        StatusRuntimeException failure = KvErrors.toStatus(masked);
        super.close(failure.getStatus(), failure.getTrailers());
        return;
      }
    }
    super.close(status, trailers);
  }
}
