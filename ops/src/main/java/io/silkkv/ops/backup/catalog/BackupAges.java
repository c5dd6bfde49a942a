package io.silkkv.ops.backup.catalog;

import static io.silkkv.ops.backup.catalog.BackupHistory.CLOCK_TOLERANCE;

import io.silkkv.ops.backup.catalog.BackupCatalog.Summary;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Computes the minimum ages of backups, if one clock may be wrong. A clock that jumps ahead looks
 * just like a pause between backups, so two spans of time do not count: that since the newest
 * backup, and a pause that is longer than all others since the backup in question.
 */
final class BackupAges {
  private BackupAges() {}

  /** By id. A backup whose date is out of order gets the age of the next one. */
  static Map<String, Duration> of(BackupHistory history) {
    Set<Summary> inOrder = inOrder(history);
    List<Summary> newestFirst = new ArrayList<>(history.backups());
    Collections.reverse(newestFirst);
    Map<String, Duration> ages = new HashMap<>();
    Pauses pauses = new Pauses();
    Instant next = null;
    for (Summary backup : newestFirst) {
      if (inOrder.contains(backup)) {
        Duration pause = Duration.between(backup.taken(), next == null ? history.now() : next);
        if (next != null || pause.compareTo(CLOCK_TOLERANCE) <= 0) {
          pauses.add(pause);
        }
        next = backup.taken();
      }
      ages.put(backup.id(), pauses.credible());
    }
    return ages;
  }

  /** Those that are dated neither in the future, nor before an older one. */
  private static Set<Summary> inOrder(BackupHistory history) {
    Set<Summary> inOrder = new HashSet<>();
    Instant latest = Instant.MIN;
    for (Summary backup : history.backups()) {
      if (!history.isFuture(backup) && !backup.taken().isBefore(latest)) {
        inOrder.add(backup);
        latest = backup.taken();
      }
    }
    return inOrder;
  }

  private static final class Pauses {
    private Duration sum = Duration.ZERO;
    private Duration longest = Duration.ZERO;
    private Duration second = Duration.ZERO;

    void add(Duration pause) {
      sum = sum.plus(pause);
      if (pause.compareTo(longest) > 0) {
        second = longest;
        longest = pause;
      } else if (pause.compareTo(second) > 0) {
        second = pause;
      }
    }

    Duration credible() {
      Duration credible =
          longest.minus(second).compareTo(CLOCK_TOLERANCE) > 0 ? sum.minus(longest) : sum;
      return credible.isNegative() ? Duration.ZERO : credible;
    }
  }
}
