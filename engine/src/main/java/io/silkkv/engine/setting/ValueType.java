package io.silkkv.engine.setting;

import io.silkkv.engine.api.Quantities;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a setting takes, and its text. Ranges include both ends.
 *
 * @param description for the reference
 * @param unit what a written value counts; empty for a plain number or a word
 * @param parser takes a text, or a scalar, list or map of YAML; its {@link
 *     IllegalArgumentException} says what is wrong
 */
public record ValueType<T>(
    String description, String unit, Function<Object, T> parser, Function<T, String> writer) {

  public T parse(Object raw) {
    return parser.apply(raw);
  }

  public String write(T value) {
    return writer.apply(value);
  }

  /** This type with another text than that of {@code toString}. */
  public ValueType<T> writtenAs(Function<T, String> other) {
    return new ValueType<>(description, unit, parser, other);
  }

  /** This type with a word that stands for a value. The word may be empty. */
  public ValueType<T> or(String word, T meant) {
    return new ValueType<>(
        word.isEmpty() ? description : description + ", or " + word,
        unit,
        raw -> raw.toString().strip().equals(word) ? meant : parse(raw),
        value -> value.equals(meant) ? word : write(value));
  }

  /** This type with a word that stands for no value. */
  public ValueType<Optional<T>> optional(String word) {
    return this.<Optional<T>>map(Optional::of, Optional::orElseThrow).or(word, Optional.empty());
  }

  /** A list of these: one of YAML, or a text with commas. */
  public ValueType<List<T>> list(String description) {
    return new ValueType<>(
        description,
        unit,
        raw -> items(raw).stream().map(String::strip).map(this::parse).toList(),
        values -> values.stream().map(this::write).collect(Collectors.joining(",")));
  }

  /** Another type with this text. */
  public <U> ValueType<U> map(Function<T, U> to, Function<U, T> back) {
    return new ValueType<>(description, unit, parser.andThen(to), back.andThen(writer));
  }

  /** For a parser that takes lists or maps too. */
  public static <T> ValueType<T> of(String description, Function<Object, T> parser) {
    return new ValueType<>(description, "", parser, String::valueOf);
  }

  /** For a parser of one text that is not empty. */
  public static <T> ValueType<T> scalar(String description, Function<String, T> parser) {
    return of(
        description,
        raw -> {
          if (raw instanceof Map || raw instanceof List || raw.equals("")) {
            throw mustBe(raw, "a single value (" + description + ")");
          }
          return parser.apply(raw.toString());
        });
  }

  /** Like {@link #scalar}, for a parser whose own complaint would not help a user. */
  public static <T> ValueType<T> form(String description, Function<String, T> parser) {
    return scalar(
        description,
        text -> {
          try {
            return parser.apply(text);
          } catch (IllegalArgumentException e) {
            throw mustBe(text, description);
          }
        });
  }

  public static ValueType<String> text() {
    return scalar("text", text -> text);
  }

  public static ValueType<Boolean> flag() {
    return form(
        "true or false",
        text ->
            switch (text.toLowerCase(Locale.ROOT)) {
              case "true", "yes", "on" -> true;
              case "false", "no", "off" -> false;
              default -> throw new IllegalArgumentException(text);
            });
  }

  /** One of several constants, each written as its name in lower case with hyphens. */
  public static <E extends Enum<E>> ValueType<E> choice(Class<E> type) {
    Function<E, String> word = one -> one.name().toLowerCase(Locale.ROOT).replace('_', '-');
    String words = Stream.of(type.getEnumConstants()).map(word).collect(Collectors.joining(", "));
    return form(
            words.replaceFirst(", (?=[^,]*$)", " or "),
            text -> Enum.valueOf(type, text.toUpperCase(Locale.ROOT).replace('-', '_')))
        .writtenAs(word);
  }

  public static ValueType<Integer> count(int min) {
    return count(min, Integer.MAX_VALUE);
  }

  public static ValueType<Integer> count(int min, int max) {
    return narrow(range("number", "", ValueType::whole, Long::toString, min, max));
  }

  public static ValueType<Integer> percent(int max) {
    return narrow(range("number", "%", ValueType::whole, Long::toString, 0, max));
  }

  /** A number from 0 on that may have a fraction. */
  public static ValueType<Double> decimal(int max) {
    return form(
        "a decimal number from 0 to " + max,
        text -> {
          double value = Double.parseDouble(text);
          // Written so that NaN does not pass.
          if (!(value >= 0 && value <= max)) {
            throw new IllegalArgumentException(text);
          }
          return value;
        });
  }

  public static ValueType<Long> size(long min) {
    return range("size", "bytes", Quantities::bytes, ValueType::sizeText, min, Long.MAX_VALUE);
  }

  public static ValueType<Integer> size(int min, int max) {
    return narrow(range("size", "bytes", Quantities::bytes, ValueType::sizeText, min, max));
  }

  public static ValueType<Long> rate(long min) {
    LongFunction<String> show = rate -> sizeText(rate) + "/s";
    return range("rate", "bytes/s", Quantities::bytesPerSecond, show, min, Long.MAX_VALUE);
  }

  public static ValueType<Long> seconds(long max) {
    return duration(TimeUnit.SECONDS, "s", 0, max);
  }

  public static ValueType<Integer> millis(int min) {
    return millis(min, Integer.MAX_VALUE);
  }

  public static ValueType<Integer> millis(int min, int max) {
    return narrow(duration(TimeUnit.MILLISECONDS, "ms", min, max));
  }

  public static ValueType<Integer> micros(int min, int max) {
    return narrow(duration(TimeUnit.MICROSECONDS, "us", min, max));
  }

  /** A size as a user would write it, rounded down. */
  public static String sizeText(long bytes) {
    // Of a few MiB, rounding would take too much.
    if (bytes >= 4 << 20 || (bytes > 0 && bytes % (1 << 20) == 0)) {
      return (bytes >> 20) + "MiB";
    }
    return bytes >= 1 << 10 ? (bytes >> 10) + "KiB" : Long.toString(bytes);
  }

  /** The texts of a YAML list, or the parts of a text with commas. */
  public static List<String> items(Object raw) {
    if (raw instanceof Map) {
      throw mustBe(raw, "a list, e.g. [a, b]");
    }
    if (raw instanceof List<?> list) {
      return list.stream().map(String::valueOf).toList();
    }
    return raw.equals("") ? List.of() : List.of(raw.toString().split(",", -1));
  }

  /** The complaint of a parser. */
  public static IllegalArgumentException mustBe(Object raw, String what) {
    return new IllegalArgumentException("'" + raw + "' must be " + what);
  }

  private static long whole(String text) {
    return form("a whole number", Quantities::whole).parse(text.strip());
  }

  private static ValueType<Long> duration(TimeUnit unit, String symbol, long min, long max) {
    ToLongFunction<String> parser = text -> Quantities.duration(text, unit);
    return range("duration", symbol, parser, time -> time + symbol, min, max);
  }

  private static ValueType<Long> range(
      String name,
      String unit,
      ToLongFunction<String> parser,
      LongFunction<String> show,
      long min,
      long max) {
    String description = name;
    if (max < Integer.MAX_VALUE) {
      description += ", " + show.apply(min) + " to " + show.apply(max);
    } else if (min > 1) {
      description += ", at least " + show.apply(min);
    }
    Function<String, Long> checked =
        text -> {
          long value = parser.applyAsLong(text);
          if (value < min) {
            throw mustBe(text, "at least " + show.apply(min));
          }
          if (value > max) {
            throw mustBe(text, "at most " + show.apply(max));
          }
          return value;
        };
    return new ValueType<>(description, unit, scalar(description, checked).parser, String::valueOf);
  }

  private static ValueType<Integer> narrow(ValueType<Long> type) {
    return type.map(Math::toIntExact, Integer::longValue);
  }
}
