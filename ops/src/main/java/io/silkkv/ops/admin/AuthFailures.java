package io.silkkv.ops.admin;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.tls.ClientTls;
import java.util.Optional;

/**
 * Recognizes failed calls that only other credentials can fix. Retrying them would hide the reason.
 */
public final class AuthFailures {
  /** Follows a reason that is about TLS or about who the user is. */
  public static final String HINT = " (see --cacert, --cert, --key and --token-file)";

  private AuthFailures() {}

  /**
   * Returns unless the call was refused.
   *
   * @throws OpsException with the reason
   */
  public static void check(StatusRuntimeException failure) {
    Optional<OpsException> refusal = of(failure);
    if (refusal.isPresent()) {
      throw refusal.get();
    }
  }

  /** Empty for any other failure. */
  public static Optional<OpsException> of(StatusRuntimeException failure) {
    Status status = failure.getStatus();
    Optional<String> reason =
        switch (status.getCode()) {
          case PERMISSION_DENIED -> Optional.of(String.valueOf(status.getDescription()));
          case UNAUTHENTICATED -> Optional.of(status.getDescription() + HINT);
          default -> Optional.ofNullable(ClientTls.refusal(failure)).map(why -> why + HINT);
        };
    return reason.map(why -> new OpsException(ExitCode.DENIED, why, failure));
  }
}
