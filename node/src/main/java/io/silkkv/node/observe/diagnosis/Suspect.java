package io.silkkv.node.observe.diagnosis;

import io.silkkv.v1.Cause;
import java.util.Locale;

/**
 * A possible cause of one node's {@link Symptoms}.
 *
 * @param node where the cause lies
 * @param score about the share of the delay that it can explain
 * @param evidence the statistics that show it, for people
 */
record Suspect(Cause cause, String node, double score, String evidence) {
  /** With a lower score, a suspect is not named. */
  static final double CONVINCING = 0.35;

  /**
   * Of a measured fault that explains all. An event that ends a leadership or a shard ranks above
   * it.
   */
  static final double CERTAIN = 1;

  static String time(double seconds) {
    return seconds >= 1
        ? String.format(Locale.ROOT, "%.1f s", seconds)
        : Math.round(seconds * 1e3) + " ms";
  }

  static String percent(double share) {
    return Math.round(100 * share) + "%";
  }

  static String rate(double bytesPerSecond) {
    return String.format(Locale.ROOT, "%.1f MB/s", bytesPerSecond / 1e6);
  }

  static String cpus(double used, double limit) {
    return String.format(Locale.ROOT, "%.2f of %.2f CPUs", used, limit);
  }
}
