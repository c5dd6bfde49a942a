package io.silkkv.ops.backup.catalog;

import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.UserFiles;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Deletes backups, then the files that no other backup names. It may be killed at any step. */
public final class Pruning {
  private final Catalog catalog;
  private final Set<String> doomed;

  /** Files that no remaining backup names. */
  public record Garbage(int files, long bytes) {
    private static Garbage of(Map<String, Long> sizes) {
      return new Garbage(sizes.size(), sizes.values().stream().mapToLong(Long::longValue).sum());
    }
  }

  public Pruning(Catalog catalog, List<String> doomed) {
    this.catalog = catalog;
    this.doomed = Set.copyOf(doomed);
  }

  /** What {@link #run} would free. */
  public Garbage plan() {
    try {
      return Garbage.of(unreferenced());
    } catch (IOException e) {
      throw catalog.failure("read", e);
    }
  }

  /** Returns what it freed; empty when the files stay because a backup is running. */
  public Optional<Garbage> run() {
    ObjectStore store = catalog.store();
    try (Lease lease = Lease.take(store, Lease.Kind.PRUNE, catalog.clock())) {
      // Locks first: a backup that has ended by now has its description in place.
      Lease.Locks locks = lock(lease);
      Map<String, Long> garbage = unreferenced();
      for (String id : doomed) {
        store.delete(Catalog.descriptionPath(id));
      }
      if (locks.held(Lease.Kind.BACKUP)) {
        return Optional.empty();
      }
      for (String sha256 : garbage.keySet()) {
        if (lease.lapsed()) {
          throw new IOException("the lock was not renewed in time; run it again");
        }
        store.delete(Catalog.filePath(sha256));
      }
      store.deleteDrafts(locks.cutoff());
      lease.deleteExpired(locks);
      return Optional.of(Garbage.of(garbage));
    } catch (IOException e) {
      throw catalog.failure("prune", e);
    }
  }

  /** A volume may be too full even for an empty file. Descriptions can go without a lock. */
  private Lease.Locks lock(Lease lease) throws IOException {
    try {
      return lease.look();
    } catch (IOException e) {
      if (!UserFiles.reason(e).toLowerCase(Locale.ROOT).contains("no space left")) {
        throw e;
      }
      var unused = unreferenced();
      for (String id : doomed) {
        catalog.store().delete(Catalog.descriptionPath(id));
      }
      return lease.look();
    }
  }

  private Map<String, Long> unreferenced() throws IOException {
    Map<String, Long> sizes = catalog.fileSizes();
    for (String id : catalog.ids()) {
      if (!doomed.contains(id)) {
        catalog
            .tryRead(id, problem -> refuse(id, problem))
            .ifPresent(kept -> kept.files().forEach(file -> sizes.remove(file.sha256())));
      }
    }
    return sizes;
  }

  private static void refuse(String id, String problem) {
    throw new OpsException(
        ExitCode.DAMAGED,
        problem
            + "; its files are unknown, so nothing was deleted. To give it up, add --backup "
            + id);
  }
}
