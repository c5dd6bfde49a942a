package io.silkkv.ops.backup.catalog;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The restore points of a {@link PointSequence} that follow each other without a gap, so that their
 * dates rise.
 *
 * @param next the first point of a range that goes on without a gap, if there is one
 */
record PointRange(String incarnationId, List<PointName> points, @Nullable PointName next) {
  /**
   * By their first dates. They overlap where two followers ran, or a clock was set back.
   *
   * @param clusters the incarnation id of each backup; points on other bases are left out
   */
  static List<PointRange> allOf(PointListing points, Map<String, String> clusters) {
    List<PointRange> pieces = new ArrayList<>();
    for (PointSequence strand : points.strands()) {
      String incarnationId = clusters.get(strand.base());
      int from = 0;
      for (int i = 1; incarnationId != null && i <= strand.size(); i++) {
        if (i == strand.size() || !goesOn(strand.get(i - 1), strand.get(i))) {
          pieces.add(new PointRange(incarnationId, strand.subList(from, i), null));
          from = i;
        }
      }
    }
    pieces.sort(Comparator.comparing(PointRange::from));
    List<PointName> firsts = pieces.stream().map(PointRange::first).toList();
    return pieces.stream().map(piece -> piece.linked(firsts)).toList();
  }

  /** A follower that goes on from another's point may repeat its later numbers. */
  private static boolean goesOn(PointName before, PointName point) {
    return point.series().equals(before.series())
        && point.number() <= before.number() + 1
        && !point.equals(before)
        && !point.taken().isBefore(before.taken())
        && !point.taken().isAfter(before.reach());
  }

  private PointRange linked(List<PointName> firsts) {
    PointName last = last();
    for (int i = countBy(firsts, last.taken().minusMillis(1));
        i < firsts.size() && !firsts.get(i).taken().isAfter(last.reach());
        i++) {
      if (goesOn(last, firsts.get(i))) {
        return new PointRange(incarnationId, points, firsts.get(i));
      }
    }
    return this;
  }

  private static int countBy(List<PointName> byDate, Instant time) {
    return countWhile(byDate, point -> !point.taken().isAfter(time));
  }

  /** How many points pass a test that only the first ones do. It asks few of them. */
  static int countWhile(List<PointName> points, Predicate<PointName> test) {
    int low = 0;
    int high = points.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (test.test(points.get(middle))) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  PointName first() {
    return points.get(0);
  }

  PointName last() {
    return points.getLast();
  }

  Instant from() {
    return first().taken();
  }

  boolean covers(Instant time) {
    return !time.isBefore(from())
        && (!time.isAfter(last().taken()) || (next != null && time.isBefore(next.taken())));
  }

  /** For a time from its first date on. */
  PointName lastBy(Instant time) {
    return points.get(countBy(points, time) - 1);
  }

  Optional<PointName> firstAfter(Instant time) {
    int index = countBy(points, time);
    return index < points.size() ? Optional.of(points.get(index)) : Optional.ofNullable(next);
  }
}
