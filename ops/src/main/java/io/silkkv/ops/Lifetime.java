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
    Matcher parts = TEXT.matcher(ttl.typed());
    if (parts.matches()) {
      long count = Long.parseLong(parts.group(1));
      long unit = Objects.requireNonNull(UNIT_MILLIS.get(parts.group(2)));
      if (count > 0 && count <= Limits.MAX_TTL_MILLIS / unit) {
        return Duration.ofMillis(count * unit);
      }
    }
    throw new OpsException(
        ExitCode.BAD_INPUT,
        "--ttl is '"
            + ByteText.printable(ttl.bytes(false))
            + "', but must be from 1ms to 36525d, with a unit of ms, s, m, h or d");
  }
}
