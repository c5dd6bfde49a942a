package io.silkkv.ops.base;

import io.silkkv.engine.api.Quantities;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Lets numeric flags take a unit, by the grammar of {@link Quantities}. A bare number counts in the
 * flag's own unit. Each command checks its own ranges. A duration that may be months is refused.
 */
public final class Units {
  private static final Pattern WITH_UNIT = Pattern.compile(".*\\d\\s*\\p{Alpha}+\\s*");

  private Units() {}

  /** Seconds, with fractions. */
  public static final class Seconds implements ITypeConverter<Double> {
    @Override
    public Double convert(String text) {
      return fractional(text, TimeUnit.SECONDS);
    }
  }

  /** Minutes, with fractions. */
  public static final class Minutes implements ITypeConverter<Double> {
    @Override
    public Double convert(String text) {
      return fractional(text, TimeUnit.MINUTES);
    }
  }

  /** Whole seconds, for a {@code long}. */
  public static final class LongSeconds implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return whole(text, TimeUnit.SECONDS);
    }
  }

  /** Whole seconds. */
  public static final class WholeSeconds implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return narrow(text, whole(text, TimeUnit.SECONDS));
    }
  }

  /** Whole milliseconds. */
  public static final class Millis implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return narrow(text, whole(text, TimeUnit.MILLISECONDS));
    }
  }

  /** Whole days. */
  public static final class Days implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return narrow(text, whole(text, TimeUnit.DAYS));
    }
  }

  /** A size below 2 GiB. */
  public static final class Bytes implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return narrow(text, whole(text, Quantities::bytes));
    }
  }

  /** Lets every flag without a unit take a {@linkplain Quantities#whole whole number}. */
  public static void takeWholeNumbers(CommandLine commands) {
    ITypeConverter<Long> wide = text -> whole(text, Quantities::whole);
    ITypeConverter<Integer> narrow = text -> narrow(text, wide.convert(text));
    commands.registerConverter(long.class, wide).registerConverter(Long.class, wide);
    commands.registerConverter(int.class, narrow).registerConverter(Integer.class, narrow);
  }

  /** A duration that must name its unit; empty unless it is a whole number of {@code unit}. */
  public static OptionalLong duration(String text, TimeUnit unit) {
    try {
      return WITH_UNIT.matcher(text).matches()
          ? OptionalLong.of(Quantities.duration(text, unit))
          : OptionalLong.empty();
    } catch (IllegalArgumentException e) {
      return OptionalLong.empty();
    }
  }

  private static double fractional(String text, TimeUnit unit) {
    if (Quantities.mayBeMonths(text)) {
      throw new TypeConversionException("'" + text + "' " + Quantities.MONTHS_OR_MINUTES);
    }
    // First, because Java would read 1d as the number 1.
    OptionalLong micros = duration(text, TimeUnit.MICROSECONDS);
    if (micros.isPresent()) {
      return (double) micros.getAsLong() / unit.toMicros(1);
    }
    try {
      return Double.parseDouble(text);
    } catch (NumberFormatException e) {
      String units = unit.name().toLowerCase(Locale.ROOT);
      throw new TypeConversionException(
          "'" + text + "' is not a duration; write " + units + ", or for example 500ms or 1h30m");
    }
  }

  private static long whole(String text, TimeUnit unit) {
    return whole(text, time -> Quantities.duration(time, unit));
  }

  private static long whole(String text, ToLongFunction<String> parser) {
    try {
      // A negative number is left to the command, whose message has the range.
      return text.matches("-\\d{1,18}") ? Long.parseLong(text) : parser.applyAsLong(text);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }

  private static int narrow(String text, long value) {
    if (value != (int) value) {
      throw new TypeConversionException("'" + text + "' is too large");
    }
    return (int) value;
  }
}
