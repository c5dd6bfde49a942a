package io.silkkv.ops.backup.catalog;

import java.io.IOException;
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
 * Which backups stay: those that either rule keeps.
 *
 * @param last so many of each cluster, so that backups of a new, empty cluster push out no others
 * @param within those younger than this
 */
public record Retention(int last, Duration within) {
  /**
   * The ids of the others. Backups that go anyway do not count as kept. If files of all that a
   * cluster keeps are missing, its newest complete backup stays too.
   */
  public List<String> expired(Catalog catalog, List<String> going) {
    Instant now = catalog.clock().instant();
    List<Catalog.Summary> newestFirst = new ArrayList<>(catalog.list().backups());
    Collections.reverse(newestFirst);
    newestFirst.removeIf(backup -> going.contains(backup.id()));
    Map<String, Long> sizes;
    try {
      sizes = catalog.fileSizes();
    } catch (IOException e) {
      throw catalog.failure("read", e);
    }
    Map<String, Integer> counts = new HashMap<>();
    Set<String> safe = new HashSet<>();
    List<String> expired = new ArrayList<>();
    for (Catalog.Summary backup : newestFirst) {
      String cluster = backup.foundingId();
      boolean wanted =
          counts.merge(cluster, 1, Integer::sum) <= last
              || Duration.between(backup.taken(), now).compareTo(within) < 0;
      if (!safe.contains(cluster) && isComplete(catalog.read(backup.id()), sizes)) {
        safe.add(cluster);
      } else if (!wanted) {
        expired.add(0, backup.id());
      }
    }
    return expired;
  }

  private static boolean isComplete(Backup backup, Map<String, Long> sizes) {
    return backup.files().stream()
        .allMatch(file -> sizes.getOrDefault(file.sha256(), -1L) == file.bytes());
  }
}
