package io.silkkv.ops.backup.catalog;

import io.silkkv.ops.backup.catalog.BackupCatalog.Summary;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The order of a destination's backups. Neither ids nor {@link RangeSequences} decide it alone: an
 * id of a release up to 0.2.0 is only as right as one wall clock, and sequences fall when a cluster
 * is put back to a snapshot of its disks. Where the two disagree, neither backup replaces the
 * other.
 */
public final class BackupHistory {
  /** Clocks that differ by less count as right. */
  static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(10);

  private final List<Summary> oldestFirst = new ArrayList<>();
  private final Map<String, String> unreadable;
  private final Instant now;

  /**
   * @param byId in the order of their ids
   */
  BackupHistory(List<Summary> byId, Map<String, String> unreadable, Instant now) {
    this.unreadable = unreadable;
    this.now = now;
    for (Summary backup : byId) {
      int place = 0;
      while (place < oldestFirst.size() && !hasLaterWrites(oldestFirst.get(place), backup)) {
        place++;
      }
      oldestFirst.add(place, backup);
    }
  }

  /** The readable backups, oldest first: by their writes, and else by id. */
  public List<Summary> backups() {
    return List.copyOf(oldestFirst);
  }

  /** What is wrong with a description, by id. */
  public Map<String, String> unreadable() {
    return unreadable;
  }

  /** The backups that no other replaces: one for each cluster, unless there is a {@link #doubt}. */
  public List<Summary> newest() {
    return oldestFirst.stream().filter(backup -> replacing(backup).findAny().isEmpty()).toList();
  }

  /** Says why it is unknown which backup of a cluster is the newest, if it is. */
  public Optional<String> doubt() {
    return doubtAmong(newest());
  }

  /** Like {@link #doubt()}, for one cluster. */
  public Optional<String> doubt(String incarnationId) {
    return doubtAmong(
        newest().stream().filter(it -> it.incarnationId().equals(incarnationId)).toList());
  }

  private static Optional<String> doubtAmong(List<Summary> newest) {
    for (Summary one : newest) {
      for (Summary other : newest) {
        if (one.incarnationId().equals(other.incarnationId())
            && one.id().compareTo(other.id()) < 0) {
          return Optional.of(
              "backup "
                  + other.id()
                  + " is dated after backup "
                  + one.id()
                  + ", but lacks some of its writes: a clock was wrong, or the cluster was put"
                  + " back to an earlier state");
        }
      }
    }
    return Optional.empty();
  }

  /** The backups of the same cluster that are known to be newer, nearest first. */
  Stream<Summary> replacing(Summary backup) {
    return oldestFirst.subList(oldestFirst.indexOf(backup) + 1, oldestFirst.size()).stream()
        .filter(other -> replaces(other, backup));
  }

  private boolean replaces(Summary newer, Summary older) {
    if (newer.id().compareTo(older.id()) > 0) {
      return newer.incarnationId().equals(older.incarnationId())
          && newer.sequences().covers(older.sequences());
    }
    return hasLaterWrites(newer, older)
        && (newer.taken().isAfter(older.taken()) || (isFuture(older) && !isFuture(newer)));
  }

  private static boolean hasLaterWrites(Summary one, Summary other) {
    return one.sequences().exceeds(other.sequences())
        && one.incarnationId().equals(other.incarnationId());
  }

  /** Whether it is dated in the future, by this machine's clock. */
  public boolean isFuture(Summary backup) {
    return backup.taken().isAfter(now.plus(CLOCK_TOLERANCE));
  }

  Instant now() {
    return now;
  }
}
