package io.silkkv.engine;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.Quantities;
import io.silkkv.engine.api.SilkOptions;
import io.silkkv.engine.api.SilkSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The text form of {@link IoPolicy}; the grammar stands there. */
final class IoPolicyText {
  private static final List<String> OPTIONS =
      List.of(
          "budget",
          "read",
          "write",
          "iops",
          "floor",
          "threshold",
          "epsilon",
          "period-millis",
          "replication-weight",
          "pace-seconds",
          "learn",
          "parts");

  private IoPolicyText() {}

  static IoPolicy parse(String text) {
    String trimmed = text.trim();
    int colon = trimmed.indexOf(':');
    String name = colon < 0 ? trimmed : trimmed.substring(0, colon);
    String rest = colon < 0 ? "" : trimmed.substring(colon + 1);
    return switch (name) {
      case "none" -> {
        if (colon >= 0) {
          throw new IllegalArgumentException("policy 'none' takes no options, not '" + rest + "'");
        }
        yield new IoPolicy.None();
      }
      case "fixed" -> new IoPolicy.Fixed(rate("fixed", rest));
      case "auto-tuned" -> new IoPolicy.AutoTuned(rate("auto-tuned", rest));
      case "silk" -> new IoPolicy.Silk(silk(rest));
      default ->
          throw new IllegalArgumentException(
              "unknown I/O policy '"
                  + name
                  + "'; use none, fixed:RATE, auto-tuned:RATE, silk or silk:budget=RATE");
    };
  }

  private static SilkSettings silk(String text) {
    Map<String, String> given = options(text);
    SilkSettings base = SilkSettings.DEFAULTS;
    return new SilkSettings(
        budget(given),
        rate(given, "floor"),
        rate(given, "threshold"),
        rate(given, "epsilon"),
        duration(given, "period-millis", TimeUnit.MILLISECONDS, base.periodMillis()),
        weight(given.get("replication-weight"), base.replicationWeight()),
        duration(given, "pace-seconds", TimeUnit.SECONDS, base.paceSeconds()),
        learns(given.get("learn"), base.learns()),
        parts(given.get("parts"), base.parts()));
  }

  private static @Nullable DeviceBudget budget(Map<String, String> given) {
    Long total = rate(given, "budget");
    Long read = rate(given, "read");
    Long write = rate(given, "write");
    if (total == null) {
      if (read != null || write != null) {
        throw new IllegalArgumentException(
            "policy 'silk' takes read and write only beside budget, which is both together");
      }
      if (given.containsKey("iops")) {
        throw new IllegalArgumentException("policy 'silk' takes iops only beside budget");
      }
      return null;
    }
    return new DeviceBudget(
        read == null ? total : read,
        write == null ? total : write,
        total,
        iops(given.getOrDefault("iops", "0")));
  }

  private static long iops(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("iops '" + text + "' is not a whole number", e);
    }
  }

  private static Map<String, String> options(String text) {
    Map<String, String> given = new HashMap<>();
    for (String option : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      int equals = option.indexOf('=');
      String name = option.substring(0, Math.max(0, equals)).trim();
      if (!OPTIONS.contains(name)) {
        throw new IllegalArgumentException(
            "policy 'silk' has no option '" + option + "'; it has " + new TreeSet<>(OPTIONS));
      }
      if (given.put(name, option.substring(equals + 1).trim()) != null) {
        throw new IllegalArgumentException("option '" + name + "' of policy 'silk' stands twice");
      }
    }
    return given;
  }

  private static int duration(
      Map<String, String> given, String name, TimeUnit unit, int otherwise) {
    String text = given.get(name);
    // What no int holds is out of every range, and refused as that.
    return text == null
        ? otherwise
        : (int) Math.min(named(name, () -> Quantities.duration(text, unit)), Integer.MAX_VALUE);
  }

  private static @Nullable Long rate(Map<String, String> given, String name) {
    String text = given.get(name);
    return text == null ? null : (Long) rate(name, text);
  }

  private static long rate(String name, String text) {
    return named(name, () -> Quantities.bytesPerSecond(text));
  }

  private static long named(String name, LongSupplier parse) {
    try {
      return parse.getAsLong();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(name + " " + e.getMessage(), e);
    }
  }

  private static double weight(@Nullable String text, double otherwise) {
    try {
      return text == null ? otherwise : Double.parseDouble(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("replication-weight '" + text + "' is not a number", e);
    }
  }

  private static boolean learns(@Nullable String text, boolean otherwise) {
    if (text == null) {
      return otherwise;
    }
    if (!text.equals("on") && !text.equals("off")) {
      throw new IllegalArgumentException("learn '" + text + "' must be on or off");
    }
    return text.equals("on");
  }

  private static SilkOptions.Parts parts(@Nullable String text, SilkOptions.Parts otherwise) {
    if (text == null) {
      return otherwise;
    }
    for (SilkOptions.Parts each : SilkOptions.Parts.values()) {
      if (name(each).equals(text)) {
        return each;
      }
    }
    throw new IllegalArgumentException(
        "parts '" + text + "' must be all, bandwidth-only or priorities-only");
  }

  private static String name(SilkOptions.Parts parts) {
    return parts.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static String write(SilkSettings settings) {
    SilkSettings defaults = SilkSettings.DEFAULTS;
    List<String> options = new ArrayList<>();
    DeviceBudget budget = settings.budget();
    if (budget != null) {
      long total = budget.totalBytesPerSecond();
      options.add("budget=" + total);
      add(options, "read", budget.readBytesPerSecond(), total);
      add(options, "write", budget.writeBytesPerSecond(), total);
      add(options, "iops", budget.iops(), 0L);
    }
    add(options, "floor", settings.floorBytesPerSecond(), null);
    add(options, "threshold", settings.thresholdBytesPerSecond(), null);
    add(options, "epsilon", settings.epsilonBytesPerSecond(), null);
    add(options, "period-millis", settings.periodMillis(), defaults.periodMillis());
    add(options, "replication-weight", settings.replicationWeight(), defaults.replicationWeight());
    add(options, "pace-seconds", settings.paceSeconds(), defaults.paceSeconds());
    add(options, "learn", settings.learns() ? "on" : "off", defaults.learns() ? "on" : "off");
    add(options, "parts", name(settings.parts()), name(defaults.parts()));
    return options.isEmpty() ? "silk" : "silk:" + String.join(",", options);
  }

  /** What says no more than the default is left out. */
  private static void add(
      List<String> options, String name, @Nullable Object value, @Nullable Object otherwise) {
    if (value != null && !value.equals(otherwise)) {
      options.add(name + "=" + value);
    }
  }
}
