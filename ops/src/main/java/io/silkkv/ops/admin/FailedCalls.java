package io.silkkv.ops.admin;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.CallFailures;
import io.silkkv.router.KvErrors;
import io.silkkv.router.names.Addressee;
import io.silkkv.router.names.ClusterChannel;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.util.Optional;
import java.util.stream.Stream;

/** What the failure of an administrative call means. */
public final class FailedCalls {
  private FailedCalls() {}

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
    return Stream.of(e.getSuppressed())
        .map(CallFailures::describe)
        .filter(relayed -> !relayed.equals(direct))
        .map(relayed -> "; from inside the cluster: " + relayed)
        .reduce(direct, String::concat);
  }

  /** Why a call has failed. It names the address, unless the right node has given its own words. */
  public static String describe(StatusRuntimeException e) {
    String why = reason(e);
    boolean fromNode =
        StatusProto.fromStatusAndTrailers(e.getStatus(), e.getTrailers()).getDetailsCount() > 0;
    String link = hasNotArrived(e) ? " cannot be reached from here: " : ": ";
    return fromNode && !Addressee.isWrongNode(e.getTrailers())
        ? why
        : CallLabels.address(e).map(at -> at + link + why).orElse(why);
  }

  /** How a command ends after a failed call. */
  public static OpsException explain(StatusRuntimeException e) {
    Optional<OpsException> refusal = Refusals.of(e);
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
