package io.silkkv.ops.backup.catalog;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Which backups stay: those that either rule keeps.
 *
 * @param last so many of each cluster, so that backups of a new, empty cluster push out no others
 * @param within those younger than this
 */
public record Retention(int last, Duration within) {
  /** The ids of the others. Backups that go anyway do not count as kept. */
  public List<String> expired(Catalog catalog, List<String> going) {
    Instant now = catalog.clock().instant();
    List<Catalog.Summary> backups =
        catalog.list().backups().stream().filter(backup -> !going.contains(backup.id())).toList();
    Map<String, Integer> left = new HashMap<>();
    backups.forEach(backup -> left.merge(backup.clusterId(), 1, Integer::sum));
    List<String> expired = new ArrayList<>();
    for (Catalog.Summary backup : backups) {
      int newer = left.merge(backup.clusterId(), -1, Integer::sum);
      if (newer >= last && Duration.between(backup.taken(), now).compareTo(within) >= 0) {
        expired.add(backup.id());
      }
    }
    return expired;
  }
}
