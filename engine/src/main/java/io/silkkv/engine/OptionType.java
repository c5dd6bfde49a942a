package io.silkkv.engine;

import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.PrefixRule;
import io.silkkv.engine.api.Quantities;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The values that an {@link EngineOption} takes, and their text. All numbers are {@link Long}s.
 *
 * @param unit what they count; may be empty
 * @param range which are allowed, in words
 * @param allowed which are allowed
 * @param reader throws an {@link IllegalArgumentException} for text that is no value
 * @param writer gives text that the reader takes
 */
record OptionType<T>(
    Class<T> type,
    String unit,
    String range,
    Predicate<T> allowed,
    Function<String, T> reader,
    Function<T, String> writer) {

  static final long UNLIMITED = Long.MAX_VALUE;

  /** In seconds; fits the nanoseconds of a clock. */
  static final long HUNDRED_YEARS = TimeUnit.DAYS.toSeconds(100 * 365);

  static final OptionType<Boolean> FLAG =
      new OptionType<>(
          Boolean.class, "", "true or false", any -> true, OptionType::flag, String::valueOf);

  static final OptionType<PrefixRule> PREFIX_RULE =
      new OptionType<>(
          PrefixRule.class,
          "",
          "none, length:N (1 to 255) or until:BYTE (0 to 255)",
          any -> true,
          OptionType::prefixes,
          OptionType::text);

  static final OptionType<TierCompression> TIERS =
      new OptionType<>(
          TierCompression.class,
          "",
          "UPPER,MIDDLE,LAST, each none, lz4 or zstd",
          any -> true,
          OptionType::compression,
          OptionType::text);

  static final OptionType<Multipliers> MULTIPLIERS =
      new OptionType<>(
          Multipliers.class,
          "",
          "none, or up to 5 numbers of 2 to 100 or 0, with commas",
          Multipliers::fit,
          Multipliers::parse,
          Multipliers::text);

  /** Size ratios of levels. */
  record Multipliers(List<Integer> each) {
    Multipliers {
      each = List.copyOf(each);
    }

    private static Multipliers parse(String text) {
      return new Multipliers(
          text.equals("none")
              ? List.of()
              : Arrays.stream(text.split(",", -1))
                  .map(String::trim)
                  .map(Integer::valueOf)
                  .toList());
    }

    private boolean fit() {
      return each.size() <= 5
          && each.stream().allMatch(one -> one == 0 || (one >= 2 && one <= 100));
    }

    private String text() {
      return each.isEmpty()
          ? "none"
          : each.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    @Override
    public String toString() {
      return each.toString();
    }
  }

  static OptionType<Long> bytes(long least, long most) {
    return number("bytes", least, most, Quantities::bytes);
  }

  static OptionType<Long> bytesPerSecond(long least, long most) {
    return number("bytes/s", least, most, Quantities::bytesPerSecond);
  }

  static OptionType<Long> seconds(long least, long most) {
    return number("s", least, most, text -> Quantities.duration(text, TimeUnit.SECONDS));
  }

  static OptionType<Long> percent(long least, long most) {
    return number("%", least, most, Long::valueOf);
  }

  static OptionType<Long> count(long least, long most) {
    return number("", least, most, Long::valueOf);
  }

  /** Any number may end in KiB, MiB or GiB, whatever it counts. */
  private static OptionType<Long> number(
      String unit, long least, long most, Function<String, Long> reader) {
    return new OptionType<>(
        Long.class,
        unit,
        most == UNLIMITED ? least + " or more" : least + " to " + most,
        value -> value >= least && value <= most,
        text -> text.endsWith("iB") ? Quantities.bytes(text) : reader.apply(text),
        String::valueOf);
  }

  boolean allows(Object value) {
    return type.isInstance(value) && allowed.test(type.cast(value));
  }

  String write(Object value) {
    return writer.apply(type.cast(value));
  }

  private static boolean flag(String text) {
    return switch (text) {
      case "true" -> true;
      case "false" -> false;
      default -> throw new IllegalArgumentException(text);
    };
  }

  private static String text(PrefixRule rule) {
    return switch (rule.kind()) {
      case NONE -> "none";
      case LENGTH -> "length:" + rule.parameter();
      case DELIMITER -> "until:" + rule.parameter();
    };
  }

  private static PrefixRule prefixes(String text) {
    if (text.equals("none")) {
      return PrefixRule.NONE;
    }
    if (text.startsWith("length:")) {
      return PrefixRule.length(Integer.parseInt(text.substring("length:".length())));
    }
    if (text.startsWith("until:")) {
      return new PrefixRule(
          PrefixRule.Kind.DELIMITER, Integer.parseInt(text.substring("until:".length())));
    }
    throw new IllegalArgumentException(text);
  }

  private static String text(TierCompression compression) {
    return String.join(
            ",", compression.upper().name(), compression.middle().name(), compression.last().name())
        .toLowerCase(Locale.ROOT);
  }

  private static TierCompression compression(String text) {
    String[] tiers = text.toUpperCase(Locale.ROOT).split(",", -1);
    if (tiers.length != 3) {
      throw new IllegalArgumentException(text);
    }
    return new TierCompression(
        Compression.valueOf(tiers[0].trim()),
        Compression.valueOf(tiers[1].trim()),
        Compression.valueOf(tiers[2].trim()));
  }
}
