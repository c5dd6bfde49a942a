package io.silkkv.ops.backup.catalog;

import io.silkkv.ops.backup.catalog.BackupCatalog.Summary;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Which backups stay: those that either rule keeps.
 *
 * @param last so many of each cluster, so that backups of a new, empty cluster push out no others.
 *     Bases do not count that come before their {@linkplain Backup#spacing time}, or that a
 *     follower has passed over
 * @param within those that may be younger than this, or have a restore point that may be; see
 *     {@link BackupAges}
 */
public record Retention(int last, Duration within) {
  /**
   * The ids of the others, oldest first. Backups that go anyway do not count as kept. A complete
   * backup stays until a complete one replaces it.
   *
   * @param notices notified of backups that stay because a clock may be wrong
   */
  public List<String> expired(BackupCatalog catalog, List<String> going, Consumer<String> notices) {
    BackupHistory history = catalog.historyWithout(going);
    Map<String, Duration> ages = BackupAges.of(history);
    Predicate<Summary> complete = completeness(catalog);
    PointListing points = catalog.archive().points();
    Map<String, Instant> reach = reachOfBases(points);
    Set<String> bases = basesOfLatest(catalog, history, points);
    bases.addAll(neededBases(history, ages, reach));
    Set<String> uncounted = uncounted(history, reach);
    List<String> expired = new ArrayList<>();
    List<String> spared = new ArrayList<>();
    for (Summary backup : history.backups()) {
      if (bases.contains(backup.id())
          || history
                  .replacing(backup)
                  .filter(newer -> !uncounted.contains(newer.id()))
                  .limit(last)
                  .count()
              < last) {
        continue;
      }
      if (ages.getOrDefault(backup.id(), Duration.ZERO).compareTo(within) < 0) {
        if (Duration.between(backup.taken(), history.now()).compareTo(within) >= 0) {
          spared.add(backup.id());
        }
      } else if (history.replacing(backup).anyMatch(complete) || !complete.test(backup)) {
        expired.add(backup.id());
      }
    }
    history
        .doubt()
        .ifPresent(why -> notices.accept(why + "; both stay, unless --backup ID deletes one"));
    if (!spared.isEmpty()) {
      notices.accept(
          "keeping backup "
              + spared.get(0)
              + (spared.size() == 1 ? "" : " and " + (spared.size() - 1) + " more")
              + " for now: a wrong clock could make a backup look this old. Later backups confirm"
              + " the age; --keep N and --backup ID delete without it");
    }
    return expired;
  }

  /** For each base that has points, the latest time that they restore. */
  private static Map<String, Instant> reachOfBases(PointListing points) {
    Map<String, Instant> reach = new HashMap<>();
    for (PointSequence strand : points.strands()) {
      strand.forEach(point ->
          reach.merge(
              point.base(), point.reach(), BinaryOperator.maxBy(Comparator.naturalOrder())));
    }
    return reach;
  }

  /**
   * The bases that came too soon after the last backup that counts, and go together with that. Also
   * those that a follower has passed over: the points of their time hang on an older base.
   */
  private static Set<String> uncounted(BackupHistory history, Map<String, Instant> reach) {
    Set<String> uncounted = new HashSet<>();
    Map<String, Instant> counted = new HashMap<>();
    Map<String, Instant> covered = new HashMap<>();
    for (Summary backup : history.backups()) {
      Instant before = counted.get(backup.incarnationId());
      Instant end = reach.get(backup.id());
      if (end != null) {
        covered.put(backup.incarnationId(), end);
      }
      if (end == null
          && !backup.spacing().isZero()
          && covered.getOrDefault(backup.incarnationId(), Instant.MIN).isAfter(backup.taken())) {
        uncounted.add(backup.id());
      } else if (before != null
          && !backup.spacing().isZero()
          && backup.taken().isBefore(before.plus(backup.spacing()))) {
        uncounted.add(backup.id());
        // A date in the future must not keep all later bases from counting.
        counted.put(backup.incarnationId(), Collections.min(List.of(before, backup.taken())));
      } else {
        counted.put(backup.incarnationId(), backup.taken());
      }
    }
    return uncounted;
  }

  /** The bases of the promised times, and those that a follower may go on from. */
  private Set<String> neededBases(
      BackupHistory history, Map<String, Duration> ages, Map<String, Instant> reach) {
    Set<String> needed = new HashSet<>();
    for (Summary base : history.backups()) {
      Instant end = reach.get(base.id());
      if (end == null) {
        continue;
      }
      // Points that are dated before their base show a wrong clock.
      Duration span =
          end.isAfter(base.taken()) ? Duration.between(base.taken(), end) : Duration.ZERO;
      Duration ageOfEnd = ages.getOrDefault(base.id(), Duration.ZERO).minus(span);
      boolean promised = !within.isZero() && ageOfEnd.compareTo(within) < 0;
      boolean inUse =
          history
              .replacing(base)
              .noneMatch(newer ->
                  reach.containsKey(newer.id())
                      || newer.taken().isAfter(end.plus(BackupHistory.CLOCK_TOLERANCE)));
      if (promised || inUse) {
        needed.add(base.id());
      }
    }
    return needed;
  }

  /** A cluster's latest point stays until a backup has all its writes, and following has ended. */
  private static Set<String> basesOfLatest(
      BackupCatalog catalog, BackupHistory history, PointListing points) {
    Timeline timeline = new Timeline(catalog, history, points);
    Set<String> bases = new HashSet<>();
    for (String cluster :
        history.backups().stream().map(Summary::incarnationId).distinct().toList()) {
      timeline
          .latestOf(cluster)
          .filter(latest -> !isOutdated(catalog, history, cluster, latest))
          .ifPresent(latest -> bases.add(latest.base()));
    }
    return bases;
  }

  private static boolean isOutdated(
      BackupCatalog catalog, BackupHistory history, String cluster, PointName latest) {
    Optional<RangeSequences> reached = catalog.archive().tryRead(latest).map(RangeSequences::new);
    return history.backups().stream()
        .anyMatch(backup ->
            backup.incarnationId().equals(cluster)
                && backup.taken().isAfter(latest.reach().plus(BackupHistory.CLOCK_TOLERANCE))
                && reached.map(backup.sequences()::covers).orElse(true));
  }

  /** Reads each description at most once. */
  private static Predicate<Summary> completeness(BackupCatalog catalog) {
    StoredFiles stored = catalog.listFiles();
    Map<String, Boolean> known = new HashMap<>();
    return backup ->
        known.computeIfAbsent(
            backup.id(),
            id -> catalog.tryRead(id, problem -> {}).filter(stored::hasAll).isPresent());
  }
}
