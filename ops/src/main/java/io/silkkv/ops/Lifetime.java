package io.silkkv.ops;

import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.Limits;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The lifetime of a key as people write it: {@code 500ms}, {@code 30s}, {@code 7d}. */
final class Lifetime {
  private static final Pattern TEXT = Pattern.compile("([0-9]{1,13})(ms|s|m|h|d)");
  private static final Map<String, Long> UNIT_MILLIS =
      Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

  private Lifetime() {}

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

  /** 0 for what is no lifetime. */
  private static long millis(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      return 0;
    }
    long count = Long.parseLong(parts.group(1));
    long unit = Objects.requireNonNull(UNIT_MILLIS.get(parts.group(2)));
    return count <= Limits.MAX_TTL_MILLIS / unit ? count * unit : 0;
  }
}
