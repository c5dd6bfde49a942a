package io.silkkv.ops.backup.catalog;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Times of one cluster that can all be restored alike. Spans overlap where two followers ran.
 *
 * @param from the date of its first point; of a gap, that of the point before
 * @param to the date of its last point; of a gap, that of the point after
 */
public record TimelineSpan(String incarnationId, Kind kind, Instant from, Instant to, int points) {
  /** What a restore finds. */
  public enum Kind {
    RESTORABLE,
    /** All but keys that were ingested. */
    PARTIAL,
    /** An object that its points need is missing or cut short. */
    DAMAGED,
    GAP
  }

  /**
   * @param until no gap begins before this
   */
  private record Part(TimelineSpan span, String series, Instant until) {
    Part with(Part later) {
      return new Part(
          new TimelineSpan(
              span.incarnationId,
              span.kind,
              span.from,
              max(span.to, later.span.to),
              span.points + later.span.points),
          series,
          max(until, later.until));
    }
  }

  /** By their first dates. */
  static List<TimelineSpan> allOf(BackupCatalog catalog, List<PointRange> pieces) {
    if (pieces.isEmpty()) {
      return List.of();
    }
    PointIntegrity intact =
        new PointIntegrity(catalog, pieces.stream().map(PointRange::points).toList());
    List<Part> parts = new ArrayList<>();
    for (PointRange piece : pieces) {
      int all = piece.points().size();
      int good = intact.test(piece.last()) ? all : PointRange.countWhile(piece.points(), intact);
      if (good > 0) {
        parts.add(part(piece, 0, good, piece.first().partial() ? Kind.PARTIAL : Kind.RESTORABLE));
      }
      if (good < all) {
        parts.add(part(piece, good, all, Kind.DAMAGED));
      }
    }
    parts.sort(Comparator.comparing(part -> part.span().from()));
    return withGaps(joined(parts));
  }

  private static Part part(PointRange piece, int from, int end, Kind kind) {
    List<PointName> points = piece.points();
    PointName last = points.get(end - 1);
    PointName next = end < points.size() ? points.get(end) : piece.next();
    return new Part(
        new TimelineSpan(
            piece.incarnationId(), kind, points.get(from).taken(), last.taken(), end - from),
        last.series(),
        next == null ? last.taken() : next.taken());
  }

  private static List<Part> joined(List<Part> parts) {
    List<Part> joined = new ArrayList<>();
    Map<String, Integer> lastAlike = new HashMap<>();
    for (Part part : parts) {
      String alike = part.series() + part.span().kind();
      Integer index = lastAlike.get(alike);
      if (index != null && !joined.get(index).until().isBefore(part.span().from())) {
        joined.set(index, joined.get(index).with(part));
      } else {
        lastAlike.put(alike, joined.size());
        joined.add(part);
      }
    }
    return joined;
  }

  private static List<TimelineSpan> withGaps(List<Part> parts) {
    List<TimelineSpan> spans = new ArrayList<>();
    Map<String, Instant> reached = new HashMap<>();
    for (Part part : parts) {
      TimelineSpan span = part.span();
      Instant before = reached.getOrDefault(span.incarnationId, span.from);
      if (before.isBefore(span.from)) {
        spans.add(new TimelineSpan(span.incarnationId, Kind.GAP, before, span.from, 0));
      }
      spans.add(span);
      reached.put(span.incarnationId, max(before, part.until()));
    }
    return spans;
  }

  private static Instant max(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }
}
