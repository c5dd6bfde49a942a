package io.silkkv.router.placement;

import java.time.Duration;
import java.util.Locale;

/** Formats sizes, loads and durations for the planner's reasons and notes. */
final class QuantityText {
  private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB", "PiB"};

  private QuantityText() {}

  static String bytes(double bytes) {
    double value = bytes;
    int unit = 0;
    while (value >= 1024 && unit < UNITS.length - 1) {
      value /= 1024;
      unit++;
    }
    return String.format(
        Locale.ROOT, unit > 0 && value < 100 ? "%.1f %s" : "%.0f %s", value, UNITS[unit]);
  }

  static String load(double callsPerSecond) {
    return String.format(Locale.ROOT, "%,.0f calls/s", callsPerSecond);
  }

  static String time(Duration time) {
    return time.toMinutes() < 2 ? time.toSeconds() + " s" : time.toMinutes() + " min";
  }
}
