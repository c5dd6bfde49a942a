package io.silkkv.ops.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.KvErrors;
import io.silkkv.router.names.Addressee;
import io.silkkv.router.names.ClusterChannel;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.util.Optional;

/** Classifies and describes the failures of administrative calls. */
public final class FailedCalls {
  private static final Metadata.Key<byte[]> AT_RELAY =
      Metadata.Key.of("silkkv-at-relay-bin", Metadata.BINARY_BYTE_MARSHALLER);
  private static final Metadata.Key<String> NO_RELAY =
      Metadata.Key.of("silkkv-no-relay", Metadata.ASCII_STRING_MARSHALLER);

  private FailedCalls() {}

  static void noteRelayFailure(Metadata trailers, String why) {
    trailers.put(AT_RELAY, why.getBytes(UTF_8));
  }

  static void noteThatNoNodeRelays(Metadata trailers) {
    trailers.put(NO_RELAY, "1");
  }

  /** Whether a node was out of reach, and the endpoint would not pass the call on. */
  public static boolean lacksRelay(StatusRuntimeException e) {
    Metadata trailers = e.getTrailers();
    return trailers != null && trailers.containsKey(NO_RELAY);
  }

  /** Whether a node was out of a relay's reach too, so that it got nothing. */
  static boolean relayMissed(StatusRuntimeException e) {
    Metadata trailers = e.getTrailers();
    return trailers != null && trailers.containsKey(AT_RELAY);
  }

  /** Whether a node did nothing, and expects that to be different soon. */
  public static boolean asksForRetry(ErrorDetail detail) {
    return detail.getApplied() == Applied.NEVER && detail.getRetryAfterMillis() > 0;
  }

  /** Whether a call has certainly not reached the node that it was meant for. */
  public static boolean hasNotArrived(StatusRuntimeException e) {
    return ClusterChannel.wasUnsent(e.getTrailers())
        || Addressee.isWrongNode(e.getTrailers())
        || Addressee.wasNotRelayed(e.getTrailers());
  }

  /** Why a call has failed, and why a relay did not reach the node either, if that differs. */
  static String reason(StatusRuntimeException e) {
    String direct = KvErrors.fromStatus(e).getMessage();
    return Optional.ofNullable(e.getTrailers())
        .map(trailers -> trailers.get(AT_RELAY))
        .map(relayed -> new String(relayed, UTF_8))
        .filter(relayed -> !relayed.equals(direct))
        .map(relayed -> direct + "; from inside the cluster: " + relayed)
        .orElse(direct);
  }

  /** Why a call has failed. It names the address, unless the right node has given its own words. */
  public static String describe(StatusRuntimeException e) {
    String why =
        reason(e)
            + (lacksRelay(e)
                ? "; the endpoint does not relay this call, so if that node is up, run the command in"
                    + " the nodes' network, or give a tunnel to each node as --endpoint"
                : "");
    boolean fromNode =
        StatusProto.fromStatusAndTrailers(e.getStatus(), e.getTrailers()).getDetailsCount() > 0;
    String link = hasNotArrived(e) ? " cannot be reached from here: " : ": ";
    return fromNode && !Addressee.isWrongNode(e.getTrailers())
        ? why
        : CallLabels.address(e).map(at -> at + link + why).orElse(why);
  }

  /** How a command ends after a failed call. */
  public static OpsException explain(StatusRuntimeException e) {
    Optional<OpsException> refusal = AuthFailures.of(e);
    if (refusal.isPresent()) {
      return refusal.get();
    }
    if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
      return new OpsException(
          ExitCode.BAD_INPUT, "a node runs an older release; upgrade all nodes first", e);
    }
    ErrorDetail detail = KvErrors.fromStatus(e);
    boolean unknown =
        detail.getApplied() == Applied.MAYBE && !CallLabels.onlyReads(e) && !hasNotArrived(e);
    String outcome = unknown ? "; the change may have been made, see 'silkkv shard list'" : "";
    return new OpsException(
        detail.getReason() == Reason.INVALID_ARGUMENT ? ExitCode.BAD_INPUT : ExitCode.UNAVAILABLE,
        describe(e) + outcome,
        e);
  }
}
