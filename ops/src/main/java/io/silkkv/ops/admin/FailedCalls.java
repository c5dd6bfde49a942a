package io.silkkv.ops.admin;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.KvErrors;
import io.silkkv.router.tls.ClientTls;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.net.ConnectException;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** What the failure of an administrative call means. */
public final class FailedCalls {
  private FailedCalls() {}

  /** Whether a node did nothing, and expects that to be different soon. */
  public static boolean asksForRetry(ErrorDetail detail) {
    return detail.getApplied() == Applied.NEVER && detail.getRetryAfterMillis() > 0;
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
    String outcome =
        detail.getApplied() == Applied.MAYBE
            ? "; the change may have been made, see 'silkkv shard list'"
            : "";
    return new OpsException(
        detail.getReason() == Reason.INVALID_ARGUMENT ? ExitCode.BAD_INPUT : ExitCode.UNAVAILABLE,
        detail.getMessage() + outcome,
        e);
  }

  /** Short words for the usual cases, because a table or a list has little room. */
  static String text(StatusRuntimeException e) {
    String refusal = ClientTls.refusal(e);
    if (refusal != null) {
      return refusal;
    }
    Status status = e.getStatus();
    Throwable cause = status.getCause();
    if (cause != null
        && (cause instanceof SSLException || cause.getCause() instanceof SSLException)) {
      return "TLS failed; a Raft port takes nodes only";
    }
    return switch (status.getCode()) {
      case DEADLINE_EXCEEDED -> "no answer in time";
      case UNAVAILABLE ->
          cause == null || cause instanceof ConnectException
              ? "not reachable"
              : "not reachable (" + cause.getClass().getSimpleName() + ")";
      default -> status.getCode() + " " + status.getDescription();
    };
  }
}
