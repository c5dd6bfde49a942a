package io.silkkv.ops.backup.take;

import io.silkkv.ops.backup.catalog.Backup;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the stored files that a backup reads before it reuses them, to find damage that no reader
 * has met.
 *
 * <p>A file's hash gives it a place on a circle, around which a hand moves once in each {@link
 * #PERIOD}. A backup reads the files that the hand has passed since the last backup. So each file
 * is read once in a period, however often backups are taken, and no state is needed. A random arc
 * is added, which covers the whole of a small destination.
 */
final class Scrub implements Predicate<Backup.File> {
  static final Duration PERIOD = Duration.ofDays(30);

  private final Arc due;
  private final Arc sample;

  /** In turns. One of a whole turn or more has every place. */
  private record Arc(double from, double length) {
    boolean has(double place) {
      double ahead = place - from;
      return ahead - Math.floor(ahead) < length;
    }
  }

  /**
   * @param last the date of the cluster's last backup; null for none
   * @param taken the date of this one
   * @param sampleShare of the files, beside those that are due
   * @param chance random bits
   */
  Scrub(@Nullable Instant last, Instant taken, double sampleShare, int chance) {
    double from = turns(last == null ? taken : last);
    this.due = new Arc(from, turns(taken) - from);
    this.sample = new Arc(place(chance), sampleShare);
  }

  @Override
  public boolean test(Backup.File file) {
    double place = place(HexFormat.fromHexDigits(file.sha256(), 0, 2 * Integer.BYTES));
    return due.has(place) || sample.has(place);
  }

  private static double turns(Instant time) {
    return (double) time.toEpochMilli() / PERIOD.toMillis();
  }

  private static double place(int bits) {
    return Math.scalb((double) bits, -Integer.SIZE);
  }
}
