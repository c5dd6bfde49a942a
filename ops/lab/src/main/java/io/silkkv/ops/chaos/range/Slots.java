package io.silkkv.ops.chaos.range;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * The keys of this workload, numbered in their order. No other workload has a key among them.
 *
 * <pre>
 * key := "~slot/" three-digits [padding]
 * </pre>
 *
 * <p>Odd slots have the padding. So two of them fill a small page, and a boundary lies before their
 * key, but on that of an even slot.
 */
public record Slots(int count) {
  private static final String PREFIX = "~slot/";
  private static final String PADDING = ".".repeat(600);

  /** Where shards may be split: between any two slots. */
  public List<String> boundaries() {
    return IntStream.range(1, count).mapToObj(Slots::bound).toList();
  }

  /** Behind the keys of lower slots, and not behind that of this one. */
  static String bound(int slot) {
    return String.format(Locale.ROOT, "%s%03d", PREFIX, slot);
  }

  static String key(int slot) {
    return bound(slot) + (slot % 2 == 0 ? "" : PADDING);
  }

  static int of(String key) {
    return Integer.parseInt(key, PREFIX.length(), PREFIX.length() + 3, 10);
  }
}
