package io.silkkv.ops.kv;

import io.silkkv.engine.api.Quantities;
import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.DataArgument;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Units;
import io.silkkv.router.Limits;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Parses a TTL as people write it: {@code 500ms}, {@code 30s}, {@code 7d}. */
final class TtlText {
  private TtlText() {}

  static Duration parse(DataArgument ttl) {
    return parse("--ttl", ttl);
  }

  static Duration parse(String what, DataArgument ttl) {
    return parse(what, ttl, "1ms", Duration.ofMillis(Limits.MAX_TTL_MILLIS).toDays() + "d");
  }

  /**
   * @param what names it in an error
   */
  static Duration parse(String what, DataArgument ttl, String least, String most) {
    if (Quantities.mayBeMonths(ttl.typed())) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          what + " '" + ByteText.printable(ttl.typed()) + "' " + Quantities.MONTHS_OR_MINUTES);
    }
    long millis = millis(ttl.typed());
    if (millis >= millis(least) && millis <= millis(most)) {
      return Duration.ofMillis(millis);
    }
    throw new OpsException(
        ExitCode.BAD_INPUT,
        what
            + " is '"
            + ByteText.printable(ttl.bytes(false))
            + "', but must be from "
            + least
            + " to "
            + most
            + ", with a unit of ms, s, m, h or d");
  }

  /** 0 for what is no TTL. */
  private static long millis(String text) {
    return Units.duration(text, TimeUnit.MILLISECONDS).orElse(0);
  }
}
