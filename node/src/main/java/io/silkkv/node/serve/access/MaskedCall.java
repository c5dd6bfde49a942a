package io.silkkv.node.serve.access;

import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.ServerCall;
import io.silkkv.router.RedactedMap;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;

/**
 * A call that tells about the cluster. Its answer loses the keys that the caller may not see,
 * whether this node gives it or relays it. Thread-safe.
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
                && (asked.getKnownVersion() == RedactedMap.VERSION || !caller.routes());
        // Changes do not fit an outline.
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
      super.sendMessage(caller.routes() ? answer : (R) RedactedMap.of(map));
    } else {
      super.sendMessage(caller.isAdmin() ? answer : (R) KeyMask.masked((Message) answer));
    }
  }
}
