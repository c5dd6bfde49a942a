package io.silkkv.node.serve.rpc.write;

import com.google.protobuf.ByteString;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.router.Arithmetic;
import io.silkkv.router.CounterErrors;
import io.silkkv.router.KeyText;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Routing;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.Reason;
import io.silkkv.v1.WriteRequest;
import java.util.Objects;

/** Why a write with TTLs or increments is refused. */
final class UpdateErrors {
  private UpdateErrors() {}

  /** The outcome may be that of an earlier write with the same session number. */
  static ErrorDetail rejection(WriteRequest request, CommandResult.Rejected rejected) {
    int index = Math.min(rejected.index(), request.getMutationsCount() - 1);
    Mutation mutation = request.getMutations(index);
    String field = "mutations[" + index + "]";
    ByteString key = Routing.key(mutation);
    Arithmetic change = Objects.requireNonNullElse(Arithmetic.of(mutation), Arithmetic.adding(0));
    return switch (rejected.fault()) {
      case NOT_A_NUMBER -> CounterErrors.notANumber(field, key);
      case OVERFLOW -> CounterErrors.overflow(field, key, change);
      case BOUND -> CounterErrors.boundExceeded(field, key, change);
      case TOO_LARGE ->
          KvErrors.badField(
              Reason.BATCH_TOO_LARGE,
              field,
              "the values that this write touches have more than 4 MiB: split it before "
                  + KeyText.show(key));
    };
  }
}
