package io.silkkv.ops.backup.catalog;

import com.google.protobuf.Parser;
import io.silkkv.ops.base.UserFiles;
import io.silkkv.v1.ChangeSegment;
import io.silkkv.v1.RestorePoint;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Reads every byte of backups and their restore points. A file that several share is read once. It
 * leaves {@link DamageMarks} on just those that are damaged. Not thread-safe.
 */
public final class Verification {
  private final BackupCatalog catalog;
  private final LongConsumer progress;

  /** What is wrong with each file read so far, by hash. */
  private final Map<String, Optional<String>> checked = new HashMap<>();

  /** Tells {@code progress} the size of each file that it has read. */
  public Verification(BackupCatalog catalog, LongConsumer progress) {
    this.catalog = catalog;
    this.progress = progress;
  }

  /** The ids of all backups, and of lost ones that restore points build on. */
  public Set<String> ids() {
    Set<String> ids = new TreeSet<>(catalog.select(List.of()));
    ids.addAll(catalog.archive().points().bases());
    return ids;
  }

  /** The {@link #problems} of a backup, which it holds meanwhile; empty if a prune came first. */
  @SuppressWarnings("try") // The hold works by being open.
  public Optional<List<String>> problemsUnlessPruned(String id, Consumer<String> notices) {
    try (PruneGuard hold = PruneGuard.toRead(catalog, id, notices)) {
      return catalog.ids().contains(id) || !catalog.archive().pointsOn(id).isEmpty()
          ? Optional.of(problems(id))
          : Optional.empty();
    }
  }

  /** A line for each damaged or missing object of a backup, or of the points that build on it. */
  List<String> problems(String id) {
    // Only a mark that was listed is cleared.
    var _ = catalog.marked();
    List<String> problems = new ArrayList<>();
    for (Backup.Shard shard :
        catalog.tryRead(id, problems::add).map(Backup::shards).orElse(List.of())) {
      for (Backup.File file : shard.files()) {
        checked
            .computeIfAbsent(file.sha256(), _ -> check(file))
            .map(problem -> problem + " (" + file.name() + " of shard " + shard.id() + ")")
            .ifPresent(problems::add);
      }
    }
    checkSegments(checkPoints(id, problems), problems);
    return problems;
  }

  private Optional<String> check(Backup.File file) {
    try {
      catalog.copy(file, OutputStream.nullOutputStream());
      progress.accept(file.bytes());
      return Optional.empty();
    } catch (DamagedException e) {
      return Optional.of(UserFiles.reason(e));
    } catch (IOException e) {
      throw catalog.failure("read", e);
    }
  }

  /** Returns the segments that they need. */
  private StoredSegments checkPoints(String base, List<String> problems) {
    List<PointName> points = catalog.archive().pointsOn(base);
    for (int i = 1; i < points.size(); i++) {
      if (points.get(i).number() > points.get(i - 1).number() + 1) {
        problems.add(
            "a restore point between "
                + points.get(i - 1).taken()
                + " and "
                + points.get(i).taken()
                + " is missing");
      }
    }
    StoredSegments segments = new StoredSegments(catalog);
    new ParallelFetch(catalog.runtime())
        .forEach(
            points,
            point -> read(point.path(), RestorePoint.parser()),
            (point, read) -> {
              read.content().ifPresent(it -> segments.want(it.getChanges()));
              problems.addAll(read.problems());
            });
    segments.load();
    return segments;
  }

  private void checkSegments(StoredSegments segments, List<String> problems) {
    List<SegmentId.Listed> present = new ArrayList<>();
    for (SegmentId id : segments.wanted()) {
      segments
          .get(id)
          .ifPresentOrElse(
              present::add, () -> problems.add(UserFiles.reason(segments.missing(id))));
    }
    ParallelFetch.ofSegments(catalog.runtime())
        .forEach(
            present,
            segment -> read(segment.path(), ChangeSegment.parser()).problems(),
            (segment, found) -> {
              problems.addAll(found);
              progress.accept(segment.bytes());
            });
  }

  private record Read<M>(Optional<M> content, List<String> problems) {}

  private <M> Read<M> read(String path, Parser<M> parser) {
    List<String> problems = new ArrayList<>();
    return new Read<>(
        catalog.archive().tryGet(path, parser, e -> problems.add(UserFiles.reason(e))), problems);
  }
}
