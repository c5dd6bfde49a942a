package io.silkkv.node.rpc.write;

import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.router.Feature;
import io.silkkv.router.KeyText;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Routing;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.Reason;
import io.silkkv.v1.WriteRequest;
import org.jspecify.annotations.Nullable;

/** Why a write with lifetimes or increments is refused. */
final class UpdateErrors {
  private UpdateErrors() {}

  /** Whether a write has a mutation that the log must work out. */
  static boolean anyIn(WriteRequest request) {
    for (int i = 0; i < request.getMutationsCount(); i++) {
      if (feature(request.getMutations(i)) != null) {
        return true;
      }
    }
    return false;
  }

  /** Null when all nodes understand the write. */
  static @Nullable ErrorDetail unsupported(WriteRequest request, ShardMap map) {
    for (int i = 0; i < request.getMutationsCount(); i++) {
      Feature needed = feature(request.getMutations(i));
      if (needed != null && !map.allows(needed)) {
        return KvErrors.badField(
            Reason.UNSUPPORTED,
            "mutations[" + i + "]",
            name(needed)
                + " need feature level "
                + needed.level()
                + ", but the cluster is at level "
                + map.featureLevel()
                + ": start and upgrade all its nodes; 'silkkv status' names those that it waits for");
      }
    }
    return null;
  }

  private static String name(Feature feature) {
    return switch (feature) {
      case COUNTERS -> "increments";
      case PUT_KEEPING_TTL -> "puts that keep a TTL";
      default -> "lifetimes";
    };
  }

  private static @Nullable Feature feature(Mutation mutation) {
    return switch (mutation.getKindCase()) {
      case EXPIRING_PUT, TOUCH -> Feature.EXPIRY;
      case PUT_KEEPING_TTL -> Feature.PUT_KEEPING_TTL;
      case INCREMENT -> Feature.COUNTERS;
      case PUT, DELETE, DELETE_RANGE, KIND_NOT_SET -> null;
    };
  }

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
