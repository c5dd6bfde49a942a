package io.silkkv.resp;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A number as Redis on x86 computes with it: 64 significant bits. With Java's 53, sums would differ
 * in the digits that Redis prints.
 *
 * @param value exact; null for an infinity
 */
record LongDouble(@Nullable BigDecimal value) {
  static final String NO_FLOAT = "ERR value is not a valid float";

  private static final int BITS = 64;
  private static final int MAX_EXPONENT = 16_384;
  private static final int MIN_EXPONENT = -16_445;
  private static final int MAX_TEXT = 5 * 1024;
  private static final int PRINTED_DECIMALS = 17;
  private static final Pattern INFINITY = Pattern.compile("(?i)[+-]?inf(inity)?");

  // Longer exponents are out of range, and would be costly to find so.
  private static final Pattern DECIMAL =
      Pattern.compile("(?i)[+-]?(?=\\.?\\d)\\d*+(\\.\\d*+)?(e[+-]?0*\\d{1,4})?");
  private static final Pattern HEX =
      Pattern.compile(
          "(?i)([+-]?)0x(?=\\.?\\p{XDigit})(\\p{XDigit}*+)\\.?(\\p{XDigit}*+)(?:p([+-]?\\d{1,5}))?");

  /** Spends the steps for a sum too. */
  static LongDouble parse(CharSequence chars, String error, WorkBudget effort) {
    if (chars.length() >= MAX_TEXT) {
      throw new Refusal(error);
    }
    String text = chars.toString();
    spend(text.length(), effort);
    if (INFINITY.matcher(text).matches()) {
      return new LongDouble(null);
    }
    BigDecimal exact = exact(text, effort);
    BigDecimal rounded = exact == null ? null : round(exact);
    if (rounded == null) {
      throw new Refusal(error);
    }
    return new LongDouble(rounded);
  }

  /** The sum as text. */
  String plus(LongDouble other) {
    BigDecimal sum = value == null || other.value == null ? null : round(value.add(other.value));
    if (sum == null) {
      throw new Refusal("ERR increment would produce NaN or Infinity");
    }
    return sum.setScale(PRINTED_DECIMALS, RoundingMode.HALF_EVEN)
        .stripTrailingZeros()
        .toPlainString();
  }

  private static @Nullable BigDecimal exact(String text, WorkBudget effort) {
    if (DECIMAL.matcher(text).matches()) {
      var decimal = new BigDecimal(text);
      spend(Math.abs(decimal.scale()), effort);
      return decimal;
    }
    Matcher hex = HEX.matcher(text);
    if (!hex.matches()) {
      return null;
    }
    int exponent = hex.group(4) == null ? 0 : Integer.parseInt(hex.group(4));
    var digits = new BigInteger(hex.group(1) + hex.group(2) + hex.group(3), 16);
    int bits = exponent - 4 * hex.group(3).length();
    if (digits.signum() == 0) {
      return BigDecimal.ZERO;
    } else if (bits > MAX_EXPONENT || bits + digits.bitLength() < MIN_EXPONENT - 1) {
      return null;
    }
    spend(Math.abs(bits), effort);
    return shift(new BigDecimal(digits), bits);
  }

  /** Exact arithmetic takes the square of the digits. */
  private static void spend(long digits, WorkBudget effort) {
    effort.spend(4 * WorkBudget.ITEM + digits * digits / 8);
  }

  /** Null when out of range. */
  private static @Nullable BigDecimal round(BigDecimal exact) {
    if (exact.signum() == 0) {
      return BigDecimal.ZERO;
    }
    // With so many bits before the point, their number gives the binary exponent.
    int lift = BITS + 4 * Math.max(0, exact.scale());
    int exponent = shift(exact, lift).abs().toBigInteger().bitLength() - lift;
    if (exponent > MAX_EXPONENT || exponent < MIN_EXPONENT) {
      return null;
    }
    return shift(
        shift(exact, BITS - exponent).setScale(0, RoundingMode.HALF_EVEN), exponent - BITS);
  }

  /** Times a power of two, exactly. */
  private static BigDecimal shift(BigDecimal number, int bits) {
    return number.multiply(
        bits >= 0
            ? new BigDecimal(BigInteger.ONE.shiftLeft(bits))
            : new BigDecimal(BigInteger.valueOf(5).pow(-bits), -bits));
  }
}
