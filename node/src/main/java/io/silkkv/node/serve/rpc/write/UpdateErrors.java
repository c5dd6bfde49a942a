package io.silkkv.node.serve.rpc.write;

import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.router.KeyText;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Routing;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.Reason;
import io.silkkv.v1.WriteRequest;

/** Why a write with TTLs or increments is refused. */
final class UpdateErrors {
  private UpdateErrors() {}

  /** The outcome may be that of an earlier write with the same session number. */
  static ErrorDetail rejection(WriteRequest request, CommandResult.Rejected rejected) {
    int index = Math.min(rejected.index(), request.getMutationsCount() - 1);
    Mutation mutation = request.getMutations(index);
    String field = "mutations[" + index + "]";
    String key = KeyText.show(Routing.key(mutation));
    return switch (rejected.fault()) {
      case NOT_A_NUMBER ->
          KvErrors.badField(
              Reason.NOT_A_NUMBER,
              field,
              "the value of "
                  + key
                  + " is not a 64-bit decimal number such as 42 or -7: put one, or delete the key");
      case OVERFLOW ->
          KvErrors.badField(
              Reason.COUNTER_OVERFLOW,
              field,
              "adding "
                  + mutation.getIncrement().getDelta()
                  + " to "
                  + key
                  + " would overflow: a counter holds -2^63 to 2^63-1");
      case TOO_LARGE ->
          KvErrors.badField(
              Reason.BATCH_TOO_LARGE,
              field,
              "the values that this write touches have more than 4 MiB: split it before " + key);
    };
  }
}
