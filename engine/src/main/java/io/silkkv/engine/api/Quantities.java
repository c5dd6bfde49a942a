package io.silkkv.engine.api;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * Reads the sizes, rates and durations of settings and flags. Case and spaces around a number do
 * not matter.
 *
 * <pre>
 * size     = number ["B" | prefix ["B" | "i" | "iB"]]
 * prefix   = "K" | "M" | "G" | "T"
 * rate     = size ["/s"]
 * duration = number | number unit {number unit}
 * unit     = "ns" | "us" | "ms" | "s" | "m" | "min" | "h" | "d" | "w"
 * number   = ["+"] digits ["." digits]
 * </pre>
 *
 * <p>KB, MB, GB and TB are powers of 1000. The other units are powers of 1024: {@code 2GiB}, {@code
 * 2Gi} as in Kubernetes, {@code 2g} as in {@code -Xmx}. Each method throws an {@link
 * IllegalArgumentException} that quotes the text and shows a form that works.
 */
public final class Quantities {
  private static final String NUMBER = "\\+?(\\d{1,40}(?:\\.\\d{1,40})?)\\s*";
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

  private static final Pattern MAYBE_MONTHS = Pattern.compile("[^a-zA-Z]*M(?![a-zA-Z])");
  private static final int MAX_WARNINGS = 64;

  /** The durations that were warned of, since a setting is read several times. Thread-safe. */
  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

  private Quantities() {}

  /** A size, rounded to whole bytes. */
  public static long bytes(String text) {
    return size(text, SIZE, "is not a size; write for example 4096, 64MiB, 1.5GiB or 1GB");
  }

  /** A rate, rounded to whole bytes per second. */
  public static long bytesPerSecond(String text) {
    return size(text, RATE, "is not a rate; write for example 200MB/s or 64MiB/s");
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
   * A duration. It is never rounded, because 0 often means "never". One that {@link #mayBeMonths}
   * is read as minutes, so that a node starts with the file that it has, and is logged.
   *
   * @param unit of the result, and of a number that has none
   */
  public static long duration(String text, TimeUnit unit) {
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
    long duration = whole(text, nanos, unit.toNanos(1), units);
    warnOfMonths(text);
    return duration;
  }

  /** Whether the first unit of a duration is a capital M, which other programs read as months. */
  public static boolean mayBeMonths(String text) {
    return MAYBE_MONTHS.matcher(text).lookingAt();
  }

  private static void warnOfMonths(String text) {
    if (mayBeMonths(text) && WARNED.size() < MAX_WARNINGS && WARNED.add(text)) {
      // Looked up only now, because starting the log delays a short command.
      LoggerFactory.getLogger(Quantities.class)
          .warn(
              "The M in the duration '{}' means minutes, not months; write m for minutes, or d for days",
              text.strip());
    }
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
