package io.silkkv.ops.backup.catalog;

import io.silkkv.v1.RestorePoint;
import io.silkkv.v1.SegmentChain;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Checks whether restore points have all their objects, as far as names, sizes and marks tell.
 * Fails with {@link OpsException}. Not thread-safe.
 */
final class PointIntegrity implements Predicate<PointName> {
  private final BackupCatalog catalog;
  private final StoredSegments segments;
  private final Set<String> marked;
  private final Set<String> intactBases = new HashSet<>();

  /**
   * @param pieces it may be asked of their points
   */
  PointIntegrity(BackupCatalog catalog, List<List<PointName>> pieces) {
    this.catalog = catalog;
    this.segments = new StoredSegments(catalog);
    this.marked = catalog.marked();
    ParallelFetch ahead = new ParallelFetch(catalog.runtime());
    ahead.forEach(pieces, this::longestChain, (piece, chain) -> segments.want(chain));
    segments.load();
    StoredFiles files = catalog.listFiles();
    for (String base : pieces.stream().map(piece -> piece.get(0).base()).distinct().toList()) {
      if (catalog.tryRead(base, problem -> {}).filter(files::hasAll).isPresent()) {
        intactBases.add(base);
      }
    }
  }

  /** Of the last point that can be read. */
  private SegmentChain longestChain(List<PointName> piece) {
    for (int i = piece.size() - 1; i >= 0; i--) {
      Optional<RestorePoint> point = catalog.archive().tryRead(piece.get(i));
      if (point.isPresent()) {
        return point.get().getChanges();
      }
    }
    return SegmentChain.getDefaultInstance();
  }

  @Override
  public boolean test(PointName name) {
    return intactBases.contains(name.base())
        && catalog.archive().tryRead(name).filter(this::hasChanges).isPresent();
  }

  private boolean hasChanges(RestorePoint point) {
    try {
      segments.check(point.getChanges());
      return segments.among(point.getChanges(), marked).isEmpty();
    } catch (DamagedException e) {
      return false;
    }
  }
}
