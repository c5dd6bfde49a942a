package io.silkkv.client;

import io.grpc.Status;
import io.silkkv.router.CallFailures;
import io.silkkv.router.KvErrors;
import io.silkkv.router.names.Addressee;
import io.silkkv.router.names.ClusterPin;
import io.silkkv.router.tls.ClientTls;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tells rejected credentials, or a wrong cluster, from a node that is merely unreachable. */
final class Denials {
  private static final String CLUSTER_FIELD = "clusterId";

  private Denials() {}

  static boolean isDenial(ErrorDetail failure) {
    return failure.getReason() == Reason.UNAUTHENTICATED
        || failure.getReason() == Reason.PERMISSION_DENIED;
  }

  /** Whether a client without a shard map gives up: only other settings would get it one. */
  static boolean isFinal(ErrorDetail failure) {
    return isDenial(failure) || isOtherCluster(failure);
  }

  static boolean isOtherCluster(ErrorDetail failure) {
    return failure.getField().equals(CLUSTER_FIELD);
  }

  /** Why a call has run out of time, if that was because its cluster is gone; else null. */
  static KvException.@Nullable InvalidRequest otherClusterBehind(Throwable failure) {
    return failure.getCause() instanceof KvException.InvalidRequest cause
            && CLUSTER_FIELD.equals(cause.field())
        ? cause
        : null;
  }

  /** Like {@link #find}, for a request for the map, which may also have reached another cluster. */
  static @Nullable ErrorDetail findFinal(String address, Throwable failure) {
    return Addressee.isWrongCluster(Status.trailersFromThrowable(failure))
        ? KvErrors.badField(
            Reason.INVALID_ARGUMENT, CLUSTER_FIELD, address + ": " + CallFailures.describe(failure))
        : find(address, failure);
  }

  /** Why a client uses none of its endpoints. */
  static ErrorDetail twoClusters(String first, List<String> foreign) {
    return KvErrors.badField(
        Reason.INVALID_ARGUMENT, CLUSTER_FIELD, ClusterPin.twoClusters(first, foreign));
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
