package io.silkkv.ops.admin;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.util.Optional;

/** Failed calls that only other credentials can mend. Retrying them would hide the reason. */
public final class Refusals {
  private Refusals() {}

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

  static Optional<OpsException> of(StatusRuntimeException failure) {
    Status status = failure.getStatus();
    return switch (status.getCode()) {
      case UNAUTHENTICATED, PERMISSION_DENIED ->
          Optional.of(
              new OpsException(ExitCode.DENIED, String.valueOf(status.getDescription()), failure));
      default -> Optional.empty();
    };
  }
}
