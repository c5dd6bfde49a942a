package io.silkkv.raftsm.command;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.router.Arithmetic;
import io.silkkv.router.Arithmetic.Operator;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of an {@link Arithmetic} in log entries and intents, and those of a number in a key.
 *
 * <pre>
 * arithmetic = operator:u8 (1 add, 2 max, 3 min)  operand:u64  at-least:u64  at-most:u64
 * </pre>
 */
public final class ArithmeticCodec {
  static final int BYTES = 1 + 3 * Long.BYTES;

  private ArithmeticCodec() {}

  /** Returns the writer. */
  @CanIgnoreReturnValue
  public static ByteWriter write(Arithmetic arithmetic, ByteWriter out) {
    int operator =
        switch (arithmetic.operator()) {
          case ADD -> 1;
          case MAX -> 2;
          case MIN -> 3;
        };
    return out.u8(operator)
        .u64(arithmetic.operand())
        .u64(arithmetic.atLeast())
        .u64(arithmetic.atMost());
  }

  /** Reads what {@link #write} wrote. */
  public static Arithmetic read(ByteReader in) {
    int code = in.u8();
    Operator operator =
        switch (code) {
          case 1 -> Operator.ADD;
          case 2 -> Operator.MAX;
          case 3 -> Operator.MIN;
          default -> throw in.corrupt("unknown operator " + code);
        };
    return new Arithmetic(operator, in.u64(), in.u64(), in.u64());
  }

  /** Empty when the key is absent, or has no number. */
  public static OptionalLong number(@Nullable VersionedValue stored) {
    return stored == null || stored.value().length() > Arithmetic.LONGEST_NUMBER
        ? OptionalLong.empty()
        : Arithmetic.number(stored.value().toUtf8());
  }
}
