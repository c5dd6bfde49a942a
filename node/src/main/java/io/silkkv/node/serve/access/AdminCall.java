package io.silkkv.node.serve.access;

import com.google.protobuf.Value;
import com.google.protobuf.util.Values;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.ErrorDetail;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A unary call that needs the role admin. It checks the role again when the call runs, and audits
 * how it ends. Thread-safe.
 *
 * @param <Q> the request
 * @param <R> the response
 */
final class AdminCall<Q, R> extends ForwardingServerCall.SimpleForwardingServerCall<Q, R> {
  private final Principal caller;
  private final @Nullable AuditLog audit;
  private final AtomicBoolean ended = new AtomicBoolean();

  /** Written by the listener. */
  private volatile Value request = Values.ofNull();

  /**
   * @param audit null when only its refusal is audited
   */
  AdminCall(ServerCall<Q, R> call, Principal caller, @Nullable AuditLog audit) {
    super(call);
    if (call.getMethodDescriptor().getType() != MethodDescriptor.MethodType.UNARY) {
      throw Status.PERMISSION_DENIED
          .withDescription("an admin's stream would outlast a revocation")
          .asRuntimeException();
    }
    this.caller = caller;
    this.audit = audit;
  }

  /** Wraps the service's listener. */
  Listener<Q> listen(Listener<Q> service) {
    return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(service) {
      @Override
      public void onMessage(Q message) {
        if (audit != null) {
          request = AuditLog.summary(message);
        }
        super.onMessage(message);
      }

      @Override
      public void onHalfClose() {
        // The call runs only now, which its client can put off.
        ErrorDetail refusal = caller.refusal(RequiredPermission.ADMIN);
        if (refusal == null) {
          super.onHalfClose();
        } else {
          StatusRuntimeException error = KvErrors.toStatus(refusal);
          close(error.getStatus(), error.getTrailers());
        }
      }

      @Override
      public void onCancel() {
        end(Status.CANCELLED.withDescription("the caller left; the call may have taken effect"));
        super.onCancel();
      }

      @Override
      public void onComplete() {
        // gRPC closes the call by itself when the service throws.
        end(Status.UNKNOWN);
        super.onComplete();
      }
    };
  }

  @Override
  public void close(Status status, Metadata trailers) {
    end(status);
    super.close(status, trailers);
  }

  private void end(Status outcome) {
    if (audit != null && ended.compareAndSet(false, true)) {
      audit.admin(caller.origin(), request, outcome);
    }
  }
}
