package io.silkkv.ops.backup.catalog;

import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.ops.base.UserFiles;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Deletes backups with their restore points, then the files and segments that nothing else needs.
 * It spares a backup that another command {@linkplain PruneGuard holds}. It may be killed at any
 * step. Used once, by one thread.
 */
public final class Pruning {
  private final BackupCatalog catalog;
  private final Consumer<String> notices;

  /** Named backups first, then the expired ones, oldest first. Without those that it has spared. */
  private final Set<String> toDelete = new LinkedHashSet<>();

  /** How many points each expired backup had before it was found expired. */
  private final Map<String, Long> expired = new HashMap<>();

  /** Files and segments that no remaining backup or point needs. */
  public record Garbage(int files, long bytes) {
    Garbage plus(long fileBytes) {
      return new Garbage(files + 1, bytes + fileBytes);
    }
  }

  /** Of named backups. */
  public Pruning(BackupCatalog catalog, List<String> named) {
    this(catalog, named, null, notice -> {});
  }

  /**
   * Of named backups, and those that a rule does not keep.
   *
   * @param notices notified why backups stay
   */
  public Pruning(
      BackupCatalog catalog,
      List<String> named,
      @Nullable Retention keep,
      Consumer<String> notices) {
    this.catalog = catalog;
    this.notices = notices;
    toDelete.addAll(new TreeSet<>(named));
    if (keep != null) {
      PointListing before = catalog.archive().points();
      for (String id : keep.expired(catalog, named, notices)) {
        toDelete.add(id);
        expired.put(id, before.countOn(id));
      }
    }
  }

  /** The backups that {@link #run} has deleted, or that {@link #plan} would. */
  public List<String> deleted() {
    return List.copyOf(toDelete);
  }

  /** What {@link #run} would free. */
  public Garbage plan() {
    try {
      Set<String> runs = GarbageScan.runs(catalog);
      BackupLock.Locks locks = BackupLock.peek(catalog);
      toDelete.removeAll(toDelete.stream().filter(id -> isHeld(id, locks)).toList());
      return new GarbageScan(catalog, toDelete).sweep(runs, locks, path -> {});
    } catch (IOException e) {
      throw catalog.failure("read", e);
    }
  }

  /** Returns what it freed; empty when the files stay because a backup is running. */
  public Optional<Garbage> run() {
    ObjectStore store = catalog.store();
    try {
      // Refuses a wrong key, or what it cannot read, before anything is written.
      var _ = new GarbageScan(catalog, toDelete);
      for (String id : deleted()) {
        if (!delete(id)) {
          toDelete.remove(id);
        }
      }
      // Before the locks: each of these runs then holds its lock, or has published its points.
      Set<String> runs = GarbageScan.runs(catalog);
      try (BackupLock ownLock = BackupLock.take(store, BackupLock.Kind.PRUNE, catalog.runtime())) {
        // Locks first: a backup that has ended by now has its description in place.
        BackupLock.Locks locks = ownLock.writeAndList();
        GarbageScan unneeded = new GarbageScan(catalog, Set.of());
        for (PointName point : unneeded.strayPoints()) {
          store.delete(point.path());
        }
        if (locks.held(BackupLock.Kind.BACKUP)) {
          return Optional.empty();
        }
        Garbage freed = unneeded.sweep(runs, locks, path -> delete(ownLock, path));
        catalog.marks().sweep();
        store.deleteDrafts(locks.cutoff());
        ownLock.deleteExpired(locks);
        return Optional.of(freed);
      }
    } catch (IOException e) {
      throw catalog.failure("prune", e);
    }
  }

  /** Returns false if it spares the backup. */
  private boolean delete(String id) throws IOException {
    try (BackupLock ownLock = BackupLock.take(catalog, BackupLock.Kind.DELETE, id)) {
      if (isHeld(id, listLocks(ownLock))) {
        return false;
      }
      List<PointName> points = catalog.archive().pointsOn(id);
      // A follower has come and gone since the rule was applied.
      if (points.size() > expired.getOrDefault(id, Long.MAX_VALUE)) {
        return false;
      }
      for (PointName point : points) {
        delete(ownLock, point.path());
      }
      delete(ownLock, BackupCatalog.descriptionPath(id));
      return true;
    }
  }

  private void delete(BackupLock ownLock, String path) throws IOException {
    if (ownLock.lapsed()) {
      throw new IOException("the lock was not renewed in time; run it again");
    }
    catalog.store().delete(path);
  }

  private boolean isHeld(String id, BackupLock.Locks locks) {
    boolean read = locks.held(BackupLock.Kind.READ, id);
    boolean held = read || (expired.containsKey(id) && locks.held(BackupLock.Kind.BASE, id));
    if (held) {
      notices.accept(
          "backup "
              + id
              + " stays for now: "
              + (read ? "another command reads it" : "a follower builds on it"));
    }
    return held;
  }

  /** A volume may be too full even for an empty file. */
  private BackupLock.Locks listLocks(BackupLock ownLock) throws IOException {
    try {
      return ownLock.writeAndList();
    } catch (IOException e) {
      if (!UserFiles.reason(e).toLowerCase(Locale.ROOT).contains("no space left")) {
        throw e;
      }
      return BackupLock.peek(catalog);
    }
  }
}
