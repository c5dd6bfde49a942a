package io.silkkv.ops.backup.catalog;

import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.v1.ChangeSegment;
import io.silkkv.v1.RestorePoint;
import io.silkkv.v1.SegmentChain;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.LongAccumulator;

/**
 * The segments that runs have stored behind their last points. Fails with {@link OpsException}.
 * Thread-safe.
 */
record TrailingSegments(BackupCatalog catalog) {
  /** Most runs have none or one. */
  private static final int FIRST_PAGE = 4;

  /** The number of the segment with which the run of a point goes on. */
  static long nextSegment(PointName name, RestorePoint point) {
    return point.hasNextSegment()
        ? point.getNextSegment()
        : point.getChanges().getStretchesList().stream()
            .filter(stretch -> stretch.getRun().equals(name.run()))
            .mapToLong(stretch -> stretch.getFirst() + stretch.getCount())
            .max()
            .orElse(0);
  }

  /** The chain of a point, and the segments that its run has stored after it. */
  SegmentChain chainBeyond(PointName name, RestorePoint point) {
    SegmentChain chain = point.getChanges();
    for (SegmentId.Listed listed : behind(name, point)) {
      ChangeSegment segment = catalog.archive().segment(listed);
      if (!segment.getFromToken().equals(chain.getToToken())) {
        break;
      }
      chain = listed.id().appendTo(chain, segment, point.hasNextSegment() ? listed.bytes() : 0);
    }
    return chain;
  }

  /** By number. */
  private List<SegmentId.Listed> behind(PointName name, RestorePoint point) {
    long next = nextSegment(name, point);
    List<SegmentId.Listed> tail = new ArrayList<>();
    if (point.hasNextSegment()) {
      for (int page = FIRST_PAGE; ; page = StoredSegments.PAGE) {
        List<SegmentId.Listed> found = StoredSegments.find(catalog, name.run(), next, next + page);
        tail.addAll(found);
        next += page;
        if (found.size() < page) {
          break;
        }
      }
    } else {
      StoredSegments.scan(catalog, List.of(SegmentId.rangeFrom(name.run(), next)), tail::add);
    }
    tail.sort(Comparator.comparingLong(listed -> listed.id().number()));
    return tail;
  }

  /** No point has a larger version, and no segment behind one. Damaged objects do not count. */
  long highestVersion(PointListing points) {
    LongAccumulator highest = new LongAccumulator(Math::max, 0);
    List<ObjectStore.Range> toList = new ArrayList<>();
    new ParallelFetch(catalog.runtime())
        .forEach(
            points.lastOfRuns(base -> true),
            catalog.archive()::tryRead,
            (name, point) -> {
              point.ifPresent(it -> highest.accumulate(highest(it.getChanges().getToToken())));
              if (point.isPresent() && point.get().hasNextSegment()) {
                highest.accumulate(highestOfLast(behind(name, point.get())));
              } else {
                toList.add(
                    SegmentId.rangeFrom(
                        name.run(), point.map(it -> nextSegment(name, it)).orElse(0L)));
              }
            });
    StoredSegments.scan(catalog, toList, listed -> highest.accumulate(listed.highest()));
    return highest.get();
  }

  private long highestOfLast(List<SegmentId.Listed> tail) {
    return tail.isEmpty()
        ? 0
        : catalog
            .archive()
            .tryGet(tail.getLast().path(), ChangeSegment.parser(), problem -> {})
            .map(segment -> highest(segment.getToToken()))
            .orElse(0L);
  }

  private static long highest(String token) {
    return RangeSequences.ofToken(token).highest();
  }
}
