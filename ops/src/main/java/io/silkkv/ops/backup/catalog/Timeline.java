package io.silkkv.ops.backup.catalog;

import com.google.protobuf.ByteString;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.v1.RestorePoint;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses among the restore points of a destination. It reads few of them: their names have their
 * dates, and only the ends of runs can be the latest. Fails with {@link OpsException}. Thread-safe.
 */
public final class Timeline {
  private final BackupCatalog catalog;
  private final BackupHistory history;
  private final List<BackupCatalog.Summary> backups;
  private final PointListing points;

  /** The incarnation id of each backup. */
  private final Map<String, String> clusters = new HashMap<>();

  private final List<PointRange> pieces;

  /** Offers no point whose base is not among the backups. */
  public Timeline(BackupCatalog catalog, BackupHistory history, PointListing points) {
    this.catalog = catalog;
    this.history = history;
    this.backups = history.backups();
    this.points = points;
    backups.forEach(backup -> clusters.put(backup.id(), backup.incarnationId()));
    this.pieces = PointRange.allOf(points, clusters);
  }

  public static Timeline of(BackupCatalog catalog) {
    return new Timeline(catalog, catalog.history(), catalog.archive().points());
  }

  /** Looks for every object that a point needs, but reads no file and no segment. */
  public List<TimelineSpan> spans() {
    return TimelineSpan.allOf(catalog, pieces);
  }

  /** The last date of a cluster's points. */
  public Optional<Instant> lastDateOf(String incarnationId) {
    return piecesOf(incarnationId).stream()
        .map(piece -> piece.last().taken())
        .max(Comparator.naturalOrder());
  }

  /** The point with the latest state of a cluster, or a damaged one that may have it. */
  public Optional<PointName> latestOf(String incarnationId) {
    List<PointName> ends = points.lastOfRuns(base -> incarnationId.equals(clusters.get(base)));
    AtomicReference<@Nullable PointPosition> best = new AtomicReference<>();
    List<PointName> unreadable = new ArrayList<>();
    new ParallelFetch(catalog.runtime())
        .forEach(
            ends,
            this::progress,
            (name, progress) ->
                progress.ifPresentOrElse(
                    it -> best.updateAndGet(known -> known == null ? it : known.orLater(it)),
                    () -> unreadable.add(name)));
    Optional<PointName> latest = Optional.ofNullable(best.get()).map(PointPosition::name);
    return unreadable.stream()
        .filter(name -> latest.map(it -> looksLater(name, it)).orElse(true))
        .max(PointName.ORDER)
        .or(() -> latest);
  }

  private static boolean looksLater(PointName one, PointName other) {
    return one.taken().isAfter(other.taken()) || PointName.ORDER.compare(one, other) > 0;
  }

  private Optional<PointPosition> progress(PointName name) {
    return catalog.archive().tryRead(name).map(point -> PointPosition.of(name, point, backups));
  }

  /** The point with the latest state of a cluster that has points. */
  private PointName latest(String cluster) {
    PointName latest = latestOf(cluster).orElseThrow();
    // A point whose base is lost may be later still. Reading that base says what is wrong.
    for (PointName stray : points.lastOfRuns(base -> !clusters.containsKey(base))) {
      Optional<PointPosition> known = progress(latest);
      Optional<PointPosition> other = progress(stray);
      if (known.isPresent()
          && other.isPresent()
          && known.get().cluster().equals(other.get().cluster())) {
        latest =
            known.get().precedes(other.get())
                    && catalog.read(stray.base()).incarnationId().equals(cluster)
                ? stray
                : latest;
      }
    }
    return latest;
  }

  /**
   * The point that has a cluster's newest state; empty if a backup has that. Fails if that state
   * may be one whose description is lost or unreadable, or if it is in doubt.
   */
  public Optional<PointName> newestOf(String incarnationId) {
    List<BackupCatalog.Summary> newest = newestBackupsOf(incarnationId);
    Optional<PointName> point =
        Optional.of(incarnationId)
            .filter(cluster -> !piecesOf(cluster).isEmpty())
            .map(this::latest)
            .filter(latest -> newest.stream().noneMatch(backup -> replaces(backup, latest)));
    BackupCatalog.Summary backup = newest.getLast();
    Instant taken = point.map(PointName::taken).orElse(backup.taken());
    String lastSeen =
        point
            .map(it -> progress(it).map(PointPosition::lastBackupId).orElse(it.base()))
            .orElse(backup.id());
    // Reading such a backup says what is wrong.
    Stream.concat(
            history.unreadable().keySet().stream().filter(id -> id.compareTo(lastSeen) > 0),
            points.lastOfRuns(base -> !clusters.containsKey(base)).stream()
                .filter(stray -> stray.taken().isAfter(taken))
                .map(PointName::base))
        .forEach(catalog::read);
    return point;
  }

  private List<BackupCatalog.Summary> newestBackupsOf(String incarnationId) {
    return history.newest().stream()
        .filter(it -> it.incarnationId().equals(incarnationId))
        .toList();
  }

  /**
   * Writes decide, because a backup may be cut long before it is complete, and a clock may be
   * wrong. But a backup that came later in every other respect and lacks writes shows that they
   * were taken back, and only the user knows which past is wanted.
   */
  private boolean replaces(BackupCatalog.Summary backup, PointName name) {
    if (backup.id().compareTo(name.base()) <= 0) {
      return false;
    }
    boolean datedLater = backup.taken().isAfter(name.taken());
    PointPosition point = progress(name).orElse(null);
    if (point == null) {
      return datedLater;
    }
    if (backup.sequences().covers(point.sequences())) {
      // Between the same writes, users and roles may have changed.
      return datedLater || name.partial() || !point.sequences().covers(backup.sequences());
    }
    if (datedLater && backup.id().compareTo(point.lastBackupId()) > 0) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "backup "
              + backup.id()
              + " is dated after the last restore point, but lacks some of its writes: a clock was"
              + " wrong, or the cluster was put back to an earlier state; give --backup "
              + backup.id()
              + " or --at "
              + name.taken());
    }
    return false;
  }

  /**
   * The users and roles of a cluster's newest backups, and of the last readable point of each run.
   * The newest that the destination has are among them.
   */
  public List<ByteString> lastAccessOf(String incarnationId) {
    List<ByteString> found = new ArrayList<>();
    for (BackupCatalog.Summary backup : newestBackupsOf(incarnationId)) {
      catalog.tryRead(backup.id(), problem -> {}).map(Backup::access).ifPresent(found::add);
    }
    new ParallelFetch(catalog.runtime())
        .forEach(
            points.lastOfRuns(base -> incarnationId.equals(clusters.get(base))),
            this::lastReadableUpTo,
            (name, point) -> point.map(RestorePoint::getAccess).ifPresent(found::add));
    return found;
  }

  private Optional<RestorePoint> lastReadableUpTo(PointName last) {
    Archive archive = catalog.archive();
    return archive
        .tryRead(last)
        .or(() ->
            archive.pointsOn(last.base()).stream()
                .sorted(PointName.ORDER.reversed())
                .flatMap(name -> archive.tryRead(name).stream())
                .findFirst());
  }

  /** The last date of any backup or point. */
  public Optional<Instant> lastDate() {
    return Stream.concat(
            backups.stream().map(BackupCatalog.Summary::taken),
            pieces.stream().map(piece -> piece.last().taken()))
        .max(Comparator.naturalOrder());
  }

  /**
   * The last point that was taken by a time. A cluster's latest point also serves for one interval
   * after it.
   *
   * @param incarnationId null if only one cluster may have that time
   */
  public PointName at(Instant time, @Nullable String incarnationId) {
    List<PointRange> candidates = requirePoints(incarnationId);
    List<PointRange> around =
        candidates.stream()
            .filter(piece -> piece.covers(time) || endsJustBefore(piece, time))
            .toList();
    if (around.isEmpty()) {
      throw new OpsException(
          ExitCode.NOT_FOUND,
          whyNot(candidates, time, incarnationId) + "; see 'silkkv backup list'");
    }
    requireOneCluster(around);
    return around.size() == 1 ? around.get(0).lastBy(time) : best(around, time);
  }

  private boolean endsJustBefore(PointRange piece, Instant time) {
    PointName last = piece.last();
    return piece.next() == null
        && time.isAfter(last.taken())
        && !time.isAfter(last.taken().plus(last.interval()))
        && latestOf(piece.incarnationId()).equals(Optional.of(last));
  }

  /**
   * Of overlapping ranges, those count that are intact and not partial. A time that occurred twice
   * gets the earlier state, which is the safe side of a mistake.
   */
  private PointName best(List<PointRange> around, Instant time) {
    PointIntegrity intact =
        new PointIntegrity(
            catalog, around.stream().map(piece -> List.of(piece.lastBy(time))).toList());
    List<PointRange> usable =
        prefer(
            prefer(around, piece -> intact.test(piece.lastBy(time))),
            piece -> !piece.first().partial());
    List<PointPosition> later =
        usable.stream()
            .flatMap(piece -> piece.firstAfter(time).flatMap(this::progress).stream())
            .toList();
    List<PointName> byTime = usable.stream().map(piece -> piece.lastBy(time)).toList();
    return Collections.max(
        prefer(
            byTime,
            name ->
                progress(name)
                    .filter(it -> later.stream().noneMatch(next -> next.precedes(it)))
                    .isPresent()),
        Comparator.comparing(PointName::taken));
  }

  /** Those that pass a test; all if none does. */
  private static <T> List<T> prefer(List<T> all, Predicate<T> test) {
    List<T> passing = all.stream().filter(test).toList();
    return passing.isEmpty() ? all : passing;
  }

  private String whyNot(List<PointRange> candidates, Instant time, @Nullable String incarnationId) {
    Optional<Instant> before =
        candidates.stream()
            .map(piece -> piece.last().taken())
            .filter(time::isAfter)
            .max(Comparator.naturalOrder());
    Optional<Instant> after =
        candidates.stream().map(PointRange::from).filter(time::isBefore).findFirst();
    String where =
        before.isEmpty()
            ? " is before the first restore point, " + after.orElseThrow()
            : after.isEmpty()
                ? " is after the last restore point, "
                    + before.get()
                    + "; --at latest restores the newest state"
                : " is in a gap between the restore points " + before.get() + " and " + after.get();
    return time
        + where
        + backups.stream()
            .filter(backup -> incarnationId == null || backup.incarnationId().equals(incarnationId))
            .filter(backup ->
                !backup.taken().isAfter(time) && backup.taken().isAfter(before.orElse(Instant.MIN)))
            .max(Comparator.comparing(BackupCatalog.Summary::taken))
            .map(backup -> "; the last state before it is --backup " + backup.id())
            .orElse("");
  }

  private List<PointRange> piecesOf(@Nullable String incarnationId) {
    return pieces.stream()
        .filter(piece -> incarnationId == null || piece.incarnationId().equals(incarnationId))
        .toList();
  }

  private List<PointRange> requirePoints(@Nullable String incarnationId) {
    List<PointRange> found = piecesOf(incarnationId);
    if (found.isEmpty()) {
      throw new OpsException(
          ExitCode.NOT_FOUND,
          "there is no restore point; 'silkkv backup follow' makes them, and 'silkkv backup list' shows the backups");
    }
    return found;
  }

  private static void requireOneCluster(List<PointRange> candidates) {
    if (candidates.stream().map(PointRange::incarnationId).distinct().count() > 1) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "there are restore points of several clusters, or of one that was founded again; add --backup ID with any backup of the right one");
    }
  }
}
