package io.silkkv.ops.backup.catalog;

import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.UserFiles;
import io.silkkv.v1.RestorePoint;
import io.silkkv.v1.SegmentChain;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the objects that no backup or restore point needs, once some backups are gone. For one
 * thread.
 */
final class GarbageScan {
  private final BackupCatalog catalog;

  /** The sizes of the files that can go, by path. */
  private final Map<String, Long> files;

  /** A run keeps all its segments from this one on, because a follower goes on from the last. */
  private final Map<String, Long> firstNeeded = new HashMap<>();

  private final List<PointSequence> strays = new ArrayList<>();

  private Pruning.Garbage swept = new Pruning.Garbage(0, 0);

  /**
   * @throws OpsException if it cannot tell what a remaining backup or point needs
   */
  GarbageScan(BackupCatalog catalog, Set<String> gone) throws IOException {
    this.catalog = catalog;
    // The key first. Then files and points, before the descriptions that must account for them.
    var _ = catalog.ids();
    this.files = catalog.files().sizes();
    PointListing points = catalog.archive().points();
    Set<String> kept = new TreeSet<>(catalog.ids());
    kept.removeAll(gone);
    for (String id : kept) {
      keepFiles(id);
    }
    for (PointSequence strand : points.strands()) {
      if (kept.contains(strand.base())) {
        keepSegments(strand);
      } else {
        strays.add(strand);
      }
    }
  }

  /** The runs that have segments. */
  static Set<String> runs(BackupCatalog catalog) throws IOException {
    Set<String> runs = new TreeSet<>();
    catalog
        .store()
        .names(SegmentId.FOLDER, name -> SegmentId.parse(name).ifPresent(id -> runs.add(id.run())));
    return runs;
  }

  private void keepFiles(String id) throws IOException {
    Optional<Backup> backup =
        catalog.tryRead(
            id,
            problem -> {
              // Else another prune was quicker.
              if (catalog.ids().contains(id)) {
                refuse(id, problem);
              }
            });
    for (Backup.File file : backup.map(Backup::files).orElse(List.of())) {
      catalog.paths(file).forEach(files::remove);
    }
  }

  /** The last point needs all that the others do. Another prune may have deleted it meanwhile. */
  private void keepSegments(PointSequence strand) {
    for (int i = strand.size() - 1; i >= 0; i--) {
      PointName name = strand.get(i);
      Optional<RestorePoint> point =
          catalog
              .archive()
              .tryGet(
                  name.path(),
                  RestorePoint.parser(),
                  problem -> {
                    if (!problem.isMissing()) {
                      refuse(name.base(), UserFiles.reason(problem));
                    }
                  });
      if (point.isPresent()) {
        firstNeeded.merge(name.run(), TrailingSegments.nextSegment(name, point.get()), Math::min);
        for (SegmentChain.Stretch stretch : point.get().getChanges().getStretchesList()) {
          firstNeeded.merge(stretch.getRun(), stretch.getFirst(), Math::min);
        }
        return;
      }
    }
  }

  private static void refuse(String id, String problem) {
    throw new OpsException(
        ExitCode.DAMAGED,
        problem
            + "; its files are unknown, so nothing was deleted. To give it up, add --backup "
            + id);
  }

  /** Those whose base is gone. */
  Iterable<PointName> strayPoints() {
    return () -> strays.stream().flatMap(PointSequence::stream).iterator();
  }

  /**
   * Passes on the paths of the files and segments. Lists only the segments that can go.
   *
   * @param runs as of before the locks
   * @param locks as of before this was made
   */
  Pruning.Garbage sweep(Set<String> runs, BackupLock.Locks locks, ObjectStore.Sink<String> paths)
      throws IOException {
    for (var file : files.entrySet()) {
      paths.accept(file.getKey());
      swept = swept.plus(file.getValue());
    }
    Map<String, Long> ends = new TreeMap<>();
    for (String run : runs) {
      ends.put(
          run,
          firstNeeded.getOrDefault(
              run, locks.held(BackupLock.Kind.FOLLOW, run) ? 0 : Long.MAX_VALUE));
    }
    List<ObjectStore.Range> ranges = new ArrayList<>();
    ends.forEach((run, end) -> {
      if (end > 0) {
        ranges.add(SegmentId.range(run, 0, end - 1));
      }
    });
    catalog
        .store()
        .scan(
            SegmentId.FOLDER,
            ranges,
            item -> {
              Optional<SegmentId> id = SegmentId.parse(item.name());
              if (id.isPresent() && id.get().number() < ends.getOrDefault(id.get().run(), 0L)) {
                paths.accept(SegmentId.FOLDER + "/" + item.name());
                swept = swept.plus(item.bytes());
              }
            });
    return swept;
  }
}
