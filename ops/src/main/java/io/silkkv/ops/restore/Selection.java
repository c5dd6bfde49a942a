package io.silkkv.ops.restore;

import com.google.protobuf.ByteString;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.BackupHistory;
import io.silkkv.ops.backup.catalog.PointListing;
import io.silkkv.ops.backup.catalog.PointName;
import io.silkkv.ops.backup.catalog.PruneGuard;
import io.silkkv.ops.backup.catalog.Timeline;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.VersionFloor;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The backup or restore point that a user has asked for, held against prunes until this is closed.
 * Fails with {@link OpsException}. For one thread.
 */
public final class Selection implements AutoCloseable {
  /**
   * A prune may delete what was chosen before it is held. Something else is then the right choice.
   */
  private static final int ATTEMPTS = 3;

  private final BackupCatalog catalog;
  private final BackupHistory history;
  private final PointListing points;
  private final Timeline timeline;
  private final @Nullable PointName point;
  private final RestoreSource source;
  private final PruneGuard hold;

  /**
   * What a user asks for: a backup, the last point up to a time, or else the newest state.
   *
   * @param backupId null if the destination must have only one cluster
   * @param isExact whether that backup itself is meant, and not only its cluster
   */
  public record Request(@Nullable String backupId, boolean isExact, @Nullable Instant time) {}

  private Selection(BackupCatalog catalog, Request request, Consumer<String> notices) {
    String named = request.backupId();
    List<String> ids = catalog.select(named == null ? List.of() : List.of(named));
    this.catalog = catalog;
    this.history = catalog.history();
    this.points = catalog.archive().points();
    this.timeline = new Timeline(catalog, history, points);
    Instant time = request.time();
    PointName chosen = null;
    String id = ids.get(0);
    if (!request.isExact()) {
      history.unreadable().values().forEach(notices);
      String cluster = named == null ? null : catalog.read(named).incarnationId();
      if (time != null) {
        chosen = timeline.at(time, cluster);
        id = chosen.base();
      } else {
        cluster = cluster == null ? onlyCluster(ids) : cluster;
        chosen = timeline.newestOf(cluster).orElse(null);
        id = chosen == null ? newestBackup(cluster) : chosen.base();
      }
    }
    this.point = chosen;
    this.hold = PruneGuard.toRead(catalog, id, notices);
    try {
      this.source =
          chosen == null ? RestoreSource.of(catalog.read(id)) : RestoreSource.of(catalog, chosen);
    } catch (RuntimeException e) {
      hold.close();
      throw e;
    }
  }

  /**
   * @param notices notified of unreadable backups, and of trouble with the hold
   */
  public static Selection of(BackupCatalog catalog, Request request, Consumer<String> notices) {
    Set<String> told = new HashSet<>();
    for (int attempt = 1; ; attempt++) {
      try {
        return new Selection(
            catalog,
            request,
            notice -> {
              if (told.add(notice)) {
                notices.accept(notice);
              }
            });
      } catch (OpsException e) {
        if (e.exitCode() != ExitCode.DAMAGED || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /** The newest state may be a scheduled backup of a new, empty cluster. */
  private String onlyCluster(List<String> ids) {
    List<String> clusters =
        history.backups().stream().map(BackupCatalog.Summary::incarnationId).distinct().toList();
    if (clusters.size() > 1) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          catalog
              + " has backups of several clusters, or of one that was founded again; see 'silkkv"
              + " backup list', and give --at latest --backup ID with any backup of the right one");
    }
    // If none is readable, reading one says what is wrong.
    return clusters.isEmpty()
        ? catalog.read(Collections.max(ids)).incarnationId()
        : clusters.get(0);
  }

  private String newestBackup(String incarnationId) {
    Optional<String> doubt = history.doubt(incarnationId);
    if (doubt.isPresent()) {
      throw new OpsException(
          ExitCode.BAD_INPUT, doubt.get() + "; see 'silkkv backup list', and give --backup ID");
    }
    return history.newest().stream()
        .filter(backup -> backup.incarnationId().equals(incarnationId))
        .findFirst()
        .orElseThrow()
        .id();
  }

  public RestoreSource source() {
    return source;
  }

  /** Whether it is a point that may lack ingested keys. */
  public boolean isPartial() {
    return point != null && point.partial();
  }

  /** Of the restore points of its cluster; empty if that has none. */
  public Optional<Instant> lastPointDate() {
    return timeline.lastDateOf(source.backup().incarnationId());
  }

  /** Exports of users and roles, among them the newest that the destination has of its cluster. */
  public List<ByteString> lastAccess() {
    return timeline.lastAccessOf(source.backup().incarnationId());
  }

  /**
   * A version above all that clients may have seen by a time. It is the same for all choices, and
   * also covers clusters that have left no trace in the destination.
   */
  public long highestVersionBy(Instant now) {
    return VersionFloor.above(highestVersion(), timeline.lastDate().orElse(now), now);
  }

  /** Clients have also seen the versions of later backups and changes. */
  private long highestVersion() {
    return history.backups().stream()
        .mapToLong(each -> each.sequences().highest())
        .reduce(Math.max(source.sequence(), catalog.archive().highestVersion(points)), Math::max);
  }

  @Override
  public void close() {
    hold.close();
  }
}
