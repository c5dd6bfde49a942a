package io.silkkv.client;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of one part of a {@link Key}. Applications keep it in their data, so it never
 * changes.
 *
 * <pre>
 * key     = 1*(part "#")                         in UTF-8
 * part    = "%" integer | "%t" instant | "%u" uuid | "%x" hex | ["%z"] text
 * integer = ("a".."s") digits                    0 or more; the letter counts the digits
 *         | ("Z".."H") complement "-" digits     below 0; the complement has 9 - d for each digit d
 * instant = year "-MM-DDThh:mm:ss" ["." digits]  in UTC; the fraction ends with no 0
 * year    = 4 digits | integer | "-" integer     0 to 9999, later, earlier
 * text    = *(character | "%" HEX HEX)           escaped are U+0000 to U+0025, which is "%"
 * </pre>
 *
 * <p>The {@code #} sorts below all that a part contains, so a part sorts before its extensions.
 * Text has its tag only if it would be empty or begin with {@code %}.
 */
final class KeyPart {
  static final String END = "#";

  private static final char ESCAPE = '%';
  private static final HexFormat HEX = HexFormat.of();
  private static final HexFormat ESCAPED = HEX.withUpperCase();
  private static final Pattern ESCAPES = Pattern.compile("%([0-2][0-9A-F])");
  private static final Pattern ISO_INSTANT =
      Pattern.compile("([+-]?\\d+)(-.{14})(\\.\\d*[1-9])?0*Z");
  private static final Pattern STORED_INSTANT = Pattern.compile("-?(.+)(-\\d\\d-\\d\\dT.+)");

  private KeyPart() {}

  /**
   * @param index of the part, for messages
   */
  static String encode(@Nullable Object part, int index) {
    if (part instanceof String text) {
      return text(text, index);
    }
    if (part instanceof Number number && isInteger(number)) {
      return ESCAPE + integer(number.longValue());
    }
    if (part instanceof Instant instant) {
      return "%t" + instant(instant);
    }
    if (part instanceof UUID uuid) {
      return "%u" + uuid;
    }
    if (part instanceof byte[] bytes) {
      return "%x" + HEX.formatHex(bytes);
    }
    throw new IllegalArgumentException(
        "the key's part at index "
            + index
            + (part == null ? " is null" : " has the type " + part.getClass().getTypeName())
            + ": give a String, int, long, Instant, UUID or byte[]"
            + hint(part));
  }

  /** Whether a part is stored as a long. */
  static boolean isInteger(Object part) {
    return part instanceof Long
        || part instanceof Integer
        || part instanceof Short
        || part instanceof Byte;
  }

  private static String hint(@Nullable Object part) {
    if (part instanceof Key) {
      return "; to extend a key, call its and(...)";
    }
    if (part instanceof Enum) {
      return ", such as its name()";
    }
    return part instanceof Number ? "; scale a fraction to a long, such as cents" : "";
  }

  private static String text(String text, int index) {
    StringBuilder stored =
        new StringBuilder(text.isEmpty() || text.charAt(0) <= ESCAPE ? "%z" : "");
    for (int point : text.codePoints().toArray()) {
      if (point <= ESCAPE) {
        stored.append(ESCAPE).append(ESCAPED.toHexDigits((byte) point));
      } else if (Character.getType(point) == Character.SURROGATE) {
        throw new IllegalArgumentException(
            "the key's part at index "
                + index
                + " has half of a surrogate pair, which UTF-8 cannot store: cut text between"
                + " code points, or give a byte[]");
      } else {
        stored.appendCodePoint(point);
      }
    }
    return stored.toString();
  }

  private static String integer(long number) {
    String plain = Long.toString(number);
    if (number >= 0) {
      return Character.toString('a' + plain.length() - 1) + plain;
    }
    StringBuilder stored = new StringBuilder().appendCodePoint('Z' - (plain.length() - 2));
    plain.chars().skip(1).forEach(digit -> stored.append('9' - digit));
    return stored + plain;
  }

  private static String instant(Instant instant) {
    // Only the ISO text reaches the years of Instant.MIN and MAX, which make natural bounds.
    Matcher iso = matched(ISO_INSTANT, instant.toString());
    long year = Long.parseLong(iso.group(1));
    String stored = year < 0 ? "-" + integer(year) : year > 9999 ? integer(year) : iso.group(1);
    return stored + iso.group(2) + (iso.group(3) == null ? "" : iso.group(3));
  }

  /**
   * The inverse of {@link #encode}. It also reads some text that no part is encoded to.
   *
   * @throws IllegalArgumentException for other such text
   */
  static Object decode(String stored) {
    if (stored.length() < 2 || stored.charAt(0) != ESCAPE) {
      return unescaped(stored);
    }
    String rest = stored.substring(2);
    return switch (stored.charAt(1)) {
      case 't' -> instantOf(rest);
      case 'u' -> UUID.fromString(rest);
      case 'x' -> HEX.parseHex(rest);
      case 'z' -> unescaped(rest);
      default -> integerOf(stored.substring(1));
    };
  }

  private static String unescaped(String stored) {
    return ESCAPES
        .matcher(stored)
        .replaceAll(found ->
            Matcher.quoteReplacement(Character.toString(HexFormat.fromHexDigits(found.group(1)))));
  }

  private static long integerOf(String stored) {
    return Long.parseLong(stored.substring(Math.max(1, stored.indexOf('-'))));
  }

  private static Instant instantOf(String stored) {
    Matcher parts = matched(STORED_INSTANT, stored);
    String year = parts.group(1);
    if (!Character.isDigit(year.charAt(0))) {
      year = String.format(Locale.ROOT, "%+05d", integerOf(year));
    }
    try {
      return Instant.parse(year + parts.group(2) + "Z");
    } catch (DateTimeException malformed) {
      throw new IllegalArgumentException("no instant", malformed);
    }
  }

  private static Matcher matched(Pattern pattern, String instant) {
    Matcher matcher = pattern.matcher(instant);
    if (!matcher.matches()) {
      throw new IllegalArgumentException("no instant");
    }
    return matcher;
  }
}
