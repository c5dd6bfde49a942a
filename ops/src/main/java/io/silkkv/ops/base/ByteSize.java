package io.silkkv.ops.base;

import io.silkkv.engine.api.Quantities;
import java.util.Locale;
import java.util.regex.Pattern;

/** Reads the sizes and rates of flags by the grammar of {@link Quantities}, and prints sizes. */
public final class ByteSize {
  /**
   * Unlike a setting, a flag may have a fraction of a byte, such as a rate that a script computed.
   */
  private static final Pattern FRACTIONAL_BYTES =
      Pattern.compile("(?i)^\\s*\\d+\\.\\d+(?=[\\sb]*(/s\\s*)?$)");

  /** Sums of a few sizes still fit into a long. */
  private static final long MAX_BYTES = 1_000_000_000_000_000_000L;

  private ByteSize() {}

  /**
   * @param name what the text is for, to be named in the message
   * @return bytes
   * @throws OpsException when it is not a size
   */
  public static long parse(String name, String text) {
    return parse(name, text, false);
  }

  /** As {@link #parse}, for bytes per second. */
  public static long parseRate(String name, String text) {
    return parse(name, text, true);
  }

  private static long parse(String name, String text, boolean rate) {
    String whole =
        FRACTIONAL_BYTES
            .matcher(text)
            .replaceFirst(number -> Long.toString(Math.round(Double.parseDouble(number.group()))));
    long bytes;
    try {
      bytes = rate ? Quantities.bytesPerSecond(whole) : Quantities.bytes(whole);
    } catch (IllegalArgumentException e) {
      throw rate && Quantities.mayBeBits(text)
          ? new OpsException(ExitCode.BAD_INPUT, name + ": " + e.getMessage(), e)
          : refused(name, text, rate);
    }
    if (bytes > MAX_BYTES) {
      throw refused(name, text, rate);
    }
    return bytes;
  }

  private static OpsException refused(String name, String text, boolean rate) {
    return new OpsException(
        ExitCode.BAD_INPUT,
        name
            + ": '"
            + text
            + "' is not a "
            + (rate ? "rate: write for example 200MB/s" : "size: write for example 2GB or 64MiB"));
  }

  /** The shortest text with one decimal at most, in thousands: {@code 2GB}, {@code 1.5MB}. */
  public static String text(long bytes) {
    double value = bytes;
    int unit = 0;
    while (value >= 1000 && unit < 3) {
      value /= 1000;
      unit++;
    }
    String number = String.format(Locale.ROOT, "%.1f", value);
    return (number.endsWith(".0") ? number.substring(0, number.length() - 2) : number)
        + new String[] {"B", "KB", "MB", "GB"}[unit];
  }

  /** In binary units, with two to four digits. */
  public static String rounded(long bytes) {
    if (bytes < 1 << 10) {
      return bytes + "B";
    }
    String[] units = {"KiB", "MiB", "GiB", "TiB"};
    double value = bytes;
    int unit = -1;
    while (value >= 1024 && unit < units.length - 1) {
      value /= 1024;
      unit++;
    }
    return String.format(Locale.ROOT, value < 10 ? "%.1f%s" : "%.0f%s", value, units[unit]);
  }
}
