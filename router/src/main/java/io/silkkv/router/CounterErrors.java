package io.silkkv.router;

import com.google.protobuf.ByteString;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;

/**
 * Why a number cannot be changed. A transaction that reads its own change fails as its commit
 * would.
 */
public final class CounterErrors {
  private CounterErrors() {}

  /** The key has another value than a number. */
  public static ErrorDetail notANumber(String field, ByteString key) {
    return KvErrors.badField(
        Reason.NOT_A_NUMBER,
        field,
        "the value of "
            + KeyText.show(key)
            + " is not a 64-bit decimal number such as 42 or -7: put one, or delete the key");
  }

  /** The sum does not fit 64 bits. */
  public static ErrorDetail overflow(String field, ByteString key, Arithmetic change) {
    return KvErrors.badField(
        Reason.COUNTER_OVERFLOW,
        field,
        adding(key, change) + " would overflow: a counter holds -2^63 to 2^63-1");
  }

  /** The sum is outside of the change's bounds. */
  public static ErrorDetail boundExceeded(String field, ByteString key, Arithmetic change) {
    String least = change.atLeast() == Long.MIN_VALUE ? "" : "at least " + change.atLeast();
    String most = change.atMost() == Long.MAX_VALUE ? "" : "at most " + change.atMost();
    String bound = least.isEmpty() || most.isEmpty() ? least + most : least + " and " + most;
    return KvErrors.badField(
            Reason.BOUND_EXCEEDED,
            field,
            adding(key, change) + " would pass its bound of " + bound + ", so nothing was changed")
        .toBuilder()
        .setKey(key)
        .build();
  }

  private static String adding(ByteString key, Arithmetic change) {
    return "adding " + change.operand() + " to " + KeyText.show(key);
  }
}
