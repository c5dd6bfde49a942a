package io.silkkv.engine.api;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the whole numbers, sizes, rates and durations of settings, flags and files. Spaces around a
 * number do not matter. Nor does case, but a unit that other programs read otherwise is refused:
 * {@code 6M} may be months, and {@code 100Mb/s} bits.
 *
 * <pre>
 * whole    = ["-"] number                  without a remainder, such as 86400000.0 or 8.64e7
 * size     = number ["B" | prefix ["B" | "i" | "iB"]]
 * prefix   = "K" | "M" | "G" | "T"
 * rate     = size ["/s"]
 * duration = number | number unit {number unit}
 * unit     = "ns" | "us" | "ms" | "s" | "m" | "min" | "h" | "d" | "w"
 * number   = ["+"] digits ["." digits] ["e" ["+" | "-"] digits]
 * </pre>
 *
 * <p>KB, MB, GB and TB are powers of 1000. The other units are powers of 1024: {@code 2GiB}, {@code
 * 2Gi} as in Kubernetes, {@code 2g} as in {@code -Xmx}. Each method throws an {@link
 * IllegalArgumentException} that quotes the text and shows a form that works.
 */
public final class Quantities {
  /** What is wrong with a duration such as {@code 6M}. */
  public static final String MONTHS_OR_MINUTES =
      "may count months or minutes; write d for days, or m for minutes";

  private static final String NUMBER = "\\+?(\\d{1,40}(?:\\.\\d{1,40})?(?:e[+-]?\\d{1,3})?)\\s*";
  private static final Pattern SIGNED = Pattern.compile("(?:-(?!\\+))?" + NUMBER);
  private static final Pattern PLAIN = Pattern.compile(NUMBER);
  private static final Pattern SIZE = Pattern.compile(NUMBER + "(?:b?|([kmgt])(i?b?))");
  private static final Pattern RATE = Pattern.compile(SIZE.pattern() + "\\s*(?:/s)?");
  private static final Pattern PERIOD = Pattern.compile(NUMBER + "([a-z]+)\\s*");

  private static final Map<String, Duration> TIME_UNITS =
      Map.of(
          "ns", Duration.ofNanos(1),
          "us", Duration.ofNanos(1000),
          "ms", Duration.ofMillis(1),
          "s", Duration.ofSeconds(1),
          "m", Duration.ofMinutes(1),
          "min", Duration.ofMinutes(1),
          "h", Duration.ofHours(1),
          "d", Duration.ofDays(1),
          "w", Duration.ofDays(7));

  private static final Pattern MAYBE_MONTHS = Pattern.compile("[^a-df-zA-DF-Z]*M(?![a-zA-Z])");
  private static final Pattern MAYBE_BITS = Pattern.compile("[KMGT]i?b");
  private static final Pattern MAYBE_THOUSANDS = Pattern.compile("[+-]?[1-9]\\d{0,2}\\.000");

  private Quantities() {}

  /** A whole number, also as programs write one that they keep in floating point. */
  public static long whole(String text) {
    String number = normalized(text);
    if (MAYBE_THOUSANDS.matcher(number).matches()) {
      throw refused(text, "may have a decimal point or a thousands separator; write only digits");
    }
    if (!SIGNED.matcher(number).matches()) {
      throw refused(text, "is not a whole number; write only digits");
    }
    BigDecimal value = new BigDecimal(number);
    try {
      return value.longValueExact();
    } catch (ArithmeticException e) {
      throw refused(
          text, value.stripTrailingZeros().scale() > 0 ? "has a fraction" : "is too large");
    }
  }

  /** A size, rounded to whole bytes. */
  public static long bytes(String text) {
    return size(text, SIZE, "is not a size; write for example 4096, 64MiB, 1.5GiB or 1GB");
  }

  /** A rate, rounded to whole bytes per second. */
  public static long bytesPerSecond(String text) {
    long rate = size(text, RATE, "is not a rate; write for example 200MB/s or 64MiB/s");
    if (mayBeBits(text)) {
      throw refused(text, "may count bits or bytes; write bytes with a capital B, as in 200MB/s");
    }
    return rate;
  }

  /** Whether the unit of a rate is written as that of bits is, such as Mb. */
  public static boolean mayBeBits(String text) {
    return MAYBE_BITS.matcher(text).find();
  }

  private static long size(String text, Pattern form, String complaint) {
    Matcher size = form.matcher(normalized(text));
    if (!size.matches()) {
      throw refused(text, complaint);
    }
    BigDecimal number = new BigDecimal(size.group(1));
    String prefix = size.group(2);
    if (prefix == null) {
      return whole(text, number, 1, "bytes");
    }
    BigDecimal base = BigDecimal.valueOf(size.group(3).equals("b") ? 1000 : 1024);
    BigDecimal bytes = number.multiply(base.pow("kmgt".indexOf(prefix) + 1));
    return whole(text, bytes.setScale(0, RoundingMode.HALF_UP), 1, "bytes");
  }

  /**
   * A duration. It is never rounded, because 0 often means "never".
   *
   * @param unit of the result, and of a number that has none
   */
  public static long duration(String text, TimeUnit unit) {
    if (mayBeMonths(text)) {
      throw refused(text, MONTHS_OR_MINUTES);
    }
    String units = unit.name().toLowerCase(Locale.ROOT);
    String normalized = normalized(text);
    if (PLAIN.matcher(normalized).matches()) {
      return whole(text, new BigDecimal(normalized), 1, units);
    }
    BigDecimal nanos = BigDecimal.ZERO;
    Matcher part = PERIOD.matcher(normalized);
    do {
      Duration given = part.lookingAt() ? TIME_UNITS.get(part.group(2)) : null;
      if (given == null) {
        throw refused(text, "is not a duration; write " + units + ", or for example 10s or 1h30m");
      }
      nanos = nanos.add(new BigDecimal(part.group(1)).multiply(new BigDecimal(given.toNanos())));
      part.region(part.end(), normalized.length());
    } while (part.regionStart() < normalized.length());
    return whole(text, nanos, unit.toNanos(1), units);
  }

  /** Whether the first unit of a duration is a capital M, which other programs read as months. */
  public static boolean mayBeMonths(String text) {
    return MAYBE_MONTHS.matcher(text).lookingAt();
  }

  private static long whole(String text, BigDecimal amount, long divisor, String units) {
    BigDecimal[] parts = amount.divideAndRemainder(BigDecimal.valueOf(divisor));
    if (parts[1].signum() != 0) {
      throw refused(text, "is not a whole number of " + units);
    }
    if (parts[0].compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
      throw refused(text, "is too large");
    }
    return parts[0].longValueExact();
  }

  private static String normalized(String text) {
    return text.strip().toLowerCase(Locale.ROOT);
  }

  private static IllegalArgumentException refused(String text, String complaint) {
    return new IllegalArgumentException("'" + text + "' " + complaint);
  }
}
