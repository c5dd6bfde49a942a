package io.silkkv.client;

import io.silkkv.router.KvErrors;
import io.silkkv.router.tls.ClientTls;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import org.jspecify.annotations.Nullable;

/** Tells refused credentials from a node that is merely unreachable. */
final class Denials {
  private Denials() {}

  static boolean isDenial(ErrorDetail failure) {
    return failure.getReason() == Reason.UNAUTHENTICATED
        || failure.getReason() == Reason.PERMISSION_DENIED;
  }

  /** The denial behind a failed gRPC call, by the node or by this side; null when it is none. */
  static @Nullable ErrorDetail find(String address, Throwable failure) {
    String handshake = ClientTls.refusal(failure);
    ErrorDetail detail =
        handshake == null
            ? KvErrors.fromStatus(failure)
            : KvErrors.refused(Reason.UNAUTHENTICATED, handshake);
    return isDenial(detail)
        ? detail.toBuilder().setMessage(address + ": " + detail.getMessage()).build()
        : null;
  }
}
