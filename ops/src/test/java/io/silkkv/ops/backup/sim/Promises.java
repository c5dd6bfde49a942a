package io.silkkv.ops.backup.sim;

import com.google.protobuf.ByteString;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.PointName;
import io.silkkv.ops.backup.catalog.Retention;
import io.silkkv.ops.backup.catalog.Timeline;
import io.silkkv.ops.backup.catalog.TimelineSpan;
import io.silkkv.ops.backup.sim.ModelCluster.Cut;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.restore.RestoreSource;
import io.silkkv.ops.restore.Selection;
import io.silkkv.ops.restore.TextImages;
import io.silkkv.ops.restore.TextImages.Restored;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares what a destination holds and offers with what has really happened. */
final class Promises {
  /** The first of each kind. */
  final Map<String, String> findings = new TreeMap<>();

  /** All cuts of all foundings, in their true order. */
  final List<Cut> cuts = new ArrayList<>();

  /** When backups of the operator's own were committed. They count for {@code --keep N}. */
  final List<Instant> ownBackups = new ArrayList<>();

  boolean objectsLost;
  boolean writesLost;

  /** How often a clock was set wrong. */
  int wrongClocks;

  int restores;

  private final Scheduler scheduler;
  private final SimulatedStore store;
  private final RandomGenerator random;
  private final Retention keep;
  private final Path scratch;

  /** Each point and backup that was ever stored, by path. */
  private final Map<String, Published> stored = new HashMap<>();

  /**
   * @param date as it says, by any clock
   * @param since the true time from which it was in the destination
   */
  private record Published(Cut cut, boolean isPoint, Instant date, Instant since) {
    boolean seemsToTakeBack(Published other) {
      return cut.isBehind(other.cut)
          && !other.follows(this)
          && (date.isAfter(other.date) || cut.moment().isAfter(other.cut.moment()));
    }

    boolean settles(Published backup, Published other) {
      return follows(backup) && (isPoint || !cut.isBehind(other.cut));
    }

    private boolean follows(Published earlier) {
      return cut.moment().isAfter(earlier.since);
    }
  }

  Promises(
      Scheduler scheduler,
      SimulatedStore store,
      RandomGenerator random,
      Retention keep,
      Path scratch) {
    this.scheduler = scheduler;
    this.store = store;
    this.random = random;
    this.keep = keep;
    this.scratch = scratch;
    store.afterPut = this::stored;
    store.beforeDelete = this::checkDelete;
  }

  void require(boolean holds, String kind, Object detail) {
    if (!holds) {
      findings.putIfAbsent(kind, "at " + scheduler.now() + ": " + detail);
    }
  }

  /** Looks at the destination while the world stands still. */
  private <T> T observe(Function<BackupCatalog, T> look) {
    Scheduler.Program program = scheduler.current();
    program.instant = true;
    try {
      return look.apply(new BackupCatalog(store, program, null));
    } finally {
      program.instant = false;
    }
  }

  private void stored(String path) {
    String name = path.substring(path.indexOf('/') + 1);
    if (path.startsWith("points/")) {
      PointName point = PointName.parse(name).orElseThrow();
      Cut cut = cut(observe(it -> it.archive().read(point).getAccess()));
      stored.put(path, new Published(cut, true, point.taken(), scheduler.now()));
    } else if (path.endsWith(".json")) {
      Backup backup = observe(it -> it.read(name.replace(".json", "")));
      stored.put(path, new Published(cut(backup.access()), false, backup.taken(), scheduler.now()));
    }
  }

  private Cut cut(ByteString number) {
    return cuts.get(Integer.parseInt(number.toStringUtf8()));
  }

  /** The cuts of a cluster's objects in a folder. */
  private Stream<Cut> present(String folder, ModelCluster cluster) {
    return published(folder, cluster).map(Published::cut);
  }

  private Stream<Published> published(String folder, ModelCluster cluster) {
    return store.objects.subMap(folder + "/", folder + "/~").keySet().stream()
        .filter(stored::containsKey)
        .map(stored::get)
        .filter(each -> each.cut().cluster() == cluster);
  }

  long backups(ModelCluster cluster) {
    return present("backups", cluster).count();
  }

  @SuppressWarnings("ReferenceEquality")
  private void checkDelete(String path) {
    if (!path.startsWith("points/") || objectsLost) {
      return;
    }
    Cut point = stored.get(path).cut();
    if (!store.objects.containsKey("backups/" + path.substring(7, path.indexOf('_')) + ".json")) {
      // A follower that has stood still has published it after its base was gone.
      return;
    }
    Duration age = Duration.between(point.moment(), scheduler.now());
    // Prunes allow for one wrong clock, but take ten minutes for no error.
    age = wrongClocks == 0 ? age : age.plusMinutes(10);
    require(wrongClocks > 1 || age.compareTo(keep.within()) >= 0, "--keep AGE is broken", path);
    long own =
        ownBackups.stream()
            .filter(point.moment().minus(ArchiveSimulation.BASE_EVERY.multipliedBy(2))::isBefore)
            .count();
    // A base gets its first point only when it is complete.
    Duration promised =
        ArchiveSimulation.BASE_EVERY.multipliedBy(keep.last() - 1 - own).minusMinutes(7);
    require(
        wrongClocks > 1 || age.compareTo(promised) >= 0 || isCoveredByNewerBase(path),
        "--keep N is broken",
        path);
    require(
        Stream.concat(present("points", point.cluster()), present("backups", point.cluster()))
            .anyMatch(other -> other != point && other.progress() >= point.progress()),
        "the newest state is pruned",
        path);
  }

  /** Two followers cover the same time twice, and the count keeps it once. */
  @SuppressWarnings("ReferenceEquality")
  private boolean isCoveredByNewerBase(String path) {
    Cut point = stored.get(path).cut();
    String afterItsBase = path.substring(0, path.indexOf('_')) + "~";
    return store.objects.subMap(afterItsBase, "points/~").keySet().stream()
        .map(each -> stored.get(each).cut())
        .anyMatch(
            other -> other.cluster() == point.cluster() && !other.moment().isAfter(point.moment()));
  }

  /** The times that {@code list} calls restorable or partial. */
  static List<TimelineSpan> offers(BackupCatalog catalog) {
    return Timeline.of(catalog).spans().stream()
        .filter(span ->
            span.kind() == TimelineSpan.Kind.RESTORABLE || span.kind() == TimelineSpan.Kind.PARTIAL)
        .toList();
  }

  /**
   * @param time null for the latest
   */
  static Selection choose(BackupCatalog catalog, String incarnationId, @Nullable Instant time) {
    String id =
        catalog
            .latestOf(incarnationId)
            .orElseThrow(() -> new OpsException(ExitCode.NOT_FOUND, "no backup"))
            .id();
    return Selection.of(catalog, new Selection.Request(id, false, time), notice -> {});
  }

  /** Restores the ends of all offered spans, a time within each, and the latest point. */
  void checkOffers(List<ModelCluster> clusters) {
    var _ =
        observe(catalog -> {
          for (TimelineSpan offer : offers(catalog)) {
            long millis = Duration.between(offer.from(), offer.to()).toMillis();
            Instant within = offer.from().plusMillis(random.nextLong(millis + 1));
            Stream.of(offer.from(), within, offer.to())
                .distinct()
                .forEach(time -> checkOffer(catalog, offer, time));
          }
          clusters.forEach(cluster -> checkLatest(catalog, cluster));
          return catalog;
        });
  }

  private void checkOffer(BackupCatalog catalog, TimelineSpan offer, Instant time) {
    try (var chosen = choose(catalog, offer.incarnationId(), time)) {
      RestoreSource source = chosen.source();
      boolean whole = offer.kind() == TimelineSpan.Kind.RESTORABLE;
      Duration older = Duration.between(source.taken(), time);
      require(
          !older.isNegative() && older.compareTo(ArchiveSimulation.EVERY.multipliedBy(3)) <= 0,
          "a time gets a point of another",
          time + " gets " + source);
      require(
          wrongClocks > 0 || !whole || !time.equals(offer.to()) || older.isZero(),
          "a date does not get its own point",
          time + " gets " + source);
      require(
          wrongClocks > 0
              || Duration.between(cut(source.access()).moment(), source.taken()).abs().toSeconds()
                  < 1,
          "a point has a wrong date",
          source);
      require(!whole || !chosen.isPartial(), "an offered time gets a partial point", source);
      restore(catalog, source, whole ? "" : "a");
    } catch (OpsException | InterruptedException e) {
      require(false, "an offered time cannot be restored", time + ": " + e.getMessage());
    }
  }

  private void checkLatest(BackupCatalog catalog, ModelCluster cluster) {
    Cut newest =
        Stream.concat(present("points", cluster), present("backups", cluster))
            .max(Comparator.comparing(Cut::moment))
            .orElse(null);
    if (newest == null) {
      return;
    }
    try (var chosen = choose(catalog, cluster.incarnationId, null)) {
      Cut cut = cut(chosen.source().access());
      require(
          cut.progress() == newest.progress(),
          "latest is not the newest",
          chosen.source() + " instead of " + newest.moment());
      restore(catalog, chosen.source(), "a");
    } catch (OpsException | InterruptedException e) {
      boolean asks =
          (writesLost || wrongClocks > 0)
              && String.valueOf(e.getMessage()).contains("lacks some of its writes");
      require(
          objectsLost || (asks && hasTwoPasts(cluster)),
          "latest cannot be restored",
          e.getMessage());
    }
  }

  /**
   * Whether only the user can say which state is wanted: a backup lacks writes of a state that did
   * not know of it, and came after a loss of those writes, or is dated as if it had. The first
   * point after that backup ends the doubt, and so does a later backup that has the writes.
   */
  private boolean hasTwoPasts(ModelCluster cluster) {
    List<Published> all =
        Stream.concat(published("points", cluster), published("backups", cluster)).toList();
    return published("backups", cluster)
        .anyMatch(backup ->
            all.stream()
                .anyMatch(other ->
                    backup.seemsToTakeBack(other)
                        && all.stream().noneMatch(later -> later.settles(backup, other))));
  }

  /** Once all is calm, the present must be restorable. */
  void checkFresh(ModelCluster cluster, String prefix, String kind) {
    var _ =
        observe(catalog -> {
          try (var chosen = choose(catalog, cluster.incarnationId, null)) {
            Instant moment = cut(chosen.source().access()).moment();
            require(
                moment.isAfter(scheduler.now().minus(ArchiveSimulation.EVERY.multipliedBy(3))),
                kind,
                moment);
            restore(catalog, chosen.source(), prefix);
          } catch (OpsException | InterruptedException e) {
            require(false, kind, e.getMessage());
          }
          return catalog;
        });
  }

  /** A restore may fail, but what it gives is right. */
  void restore(BackupCatalog catalog, RestoreSource source, String prefix)
      throws InterruptedException {
    Cut cut = cut(source.access());
    SortedMap<String, Restored> got = TextImages.read(catalog, source, prefix, scratch);
    SortedMap<String, ModelCluster.Value> wanted = cut.state().subMap(prefix, prefix + "~");
    restores++;
    require(got.keySet().equals(wanted.keySet()), "a wrong state", source + ": " + got.keySet());
    wanted.forEach((key, value) -> {
      Restored restored = got.getOrDefault(key, new Restored("", Long.MAX_VALUE));
      require(restored.value().equals(value.text()), "a wrong state", source + ": " + key);
      long late = restored.millisLeft() - ModelCluster.millisLeft(value, cut);
      require(late >= -2, "a TTL ends early", source + ": " + key + " by " + -late + " ms");
    });
  }
}
