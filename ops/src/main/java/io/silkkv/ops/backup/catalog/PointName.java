package io.silkkv.ops.backup.catalog;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a restore point. It has all that a {@link Timeline} needs, so a listing is enough to
 * choose among the points of a month.
 *
 * <pre>
 * name = base "_" series "_" number "_" taken "_" interval "_" run ["_partial"]
 * </pre>
 *
 * Times are in milliseconds. Release 0.4.0 does not see partial points.
 *
 * @param base the id of the backup that it builds on
 * @param series shared by points between which no change was missed: the id of their first base
 * @param number counts the points of the series
 * @param taken it has the writes that were acknowledged before, and none that began after
 * @param interval between the points of its follower
 * @param run of the follower that wrote it
 * @param partial whether it may lack keys that were ingested after its base
 */
public record PointName(
    String base,
    String series,
    long number,
    Instant taken,
    Duration interval,
    String run,
    boolean partial) {
  /** From earlier to later states, among the points of one follower. */
  static final Comparator<PointName> ORDER =
      Comparator.comparing(PointName::base).thenComparingLong(PointName::number);

  static final String FOLDER = "points";

  private static final Pattern NAME =
      Pattern.compile(
          "(ID)_(ID)_(\\d{1,18})_(\\d{1,18})_(\\d{1,12})_([0-9a-f-]{36})(_partial)?"
              .replace("ID", BackupIds.PATTERN));

  /** Empty for the name of another object. */
  public static Optional<PointName> parse(String name) {
    return Optional.of(NAME.matcher(name))
        .filter(Matcher::matches)
        .map(parts ->
            new PointName(
                parts.group(1),
                parts.group(2),
                Long.parseLong(parts.group(3)),
                Instant.ofEpochMilli(Long.parseLong(parts.group(4))),
                Duration.ofMillis(Long.parseLong(parts.group(5))),
                parts.group(6),
                parts.group(7) != null));
  }

  String path() {
    return String.format(
        Locale.ROOT,
        "%s/%s_%s_%08d_%d_%d_%s%s",
        FOLDER,
        base,
        series,
        number,
        taken.toEpochMilli(),
        interval.toMillis(),
        run,
        partial ? "_partial" : "");
  }

  /** The latest time that it may stand in for: two skipped points make no gap yet. */
  Instant reach() {
    return taken.plus(interval.multipliedBy(3));
  }
}
