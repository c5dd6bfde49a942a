package io.silkkv.ops.backup.catalog;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.UUID;

/**
 * Names backups so that a new id sorts after all others of its destination, whatever the clocks
 * show. Releases that know no other order then prune and restore the right ones too.
 *
 * <pre>
 * id = yyyyMMdd-HHmmss-SSS "-" 4 hex digits      UTC
 * </pre>
 */
final class BackupIds {
  static final String PATTERN = "\\d{8}-\\d{6}-\\d{3}-[0-9a-f]{4}";

  private static final int RANDOM_DIGITS = 4;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss-SSS-", Locale.ROOT)
          .withZone(ZoneOffset.UTC)
          .withResolverStyle(ResolverStyle.LENIENT);

  /** Allows for later ids with a year of four digits. */
  private static final Instant LATEST = Instant.parse("9000-01-01T00:00:00Z");

  private BackupIds() {}

  /**
   * @param existing in ascending order
   */
  static String next(List<String> existing, Instant taken, UUID chance) {
    Instant time = Collections.min(List.of(taken, LATEST));
    if (!existing.isEmpty()) {
      String last = existing.getLast();
      Instant before = TIME.parse(last.substring(0, last.length() - RANDOM_DIGITS), Instant::from);
      time = Collections.max(List.of(time, before.plusMillis(1)));
    }
    return TIME.format(time) + chance.toString().substring(0, RANDOM_DIGITS);
  }
}
