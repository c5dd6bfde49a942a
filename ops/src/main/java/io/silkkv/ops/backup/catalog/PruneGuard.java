package io.silkkv.ops.backup.catalog;

import io.silkkv.ops.base.UserFiles;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Keeps prunes from deleting a backup and its restore points, until it is closed. A prune may have
 * come first, so read the backup only once it is held. Thread-safe.
 */
public final class PruneGuard implements AutoCloseable {
  private final BackupLock ownLock;

  private PruneGuard(BackupLock ownLock) {
    this.ownLock = ownLock;
  }

  /**
   * A reader needs no permission to write, and no free space. Without them it holds nothing, and
   * says so.
   */
  public static PruneGuard toRead(BackupCatalog catalog, String id, Consumer<String> notices) {
    BackupLock ownLock = BackupLock.take(catalog, BackupLock.Kind.READ, id);
    try {
      ownLock.awaitNoPrune(id, notices);
    } catch (IOException e) {
      notices.accept(
          "cannot lock "
              + catalog
              + " ("
              + UserFiles.reason(e)
              + "), so a prune could delete what this command reads");
    }
    return new PruneGuard(ownLock);
  }

  /**
   * For a follower, also before the backup exists. It yields to {@code prune --backup}.
   *
   * @throws OpsException if the destination does not take the lock
   */
  public static PruneGuard asBase(BackupCatalog catalog, String id, Consumer<String> notices) {
    BackupLock ownLock = BackupLock.take(catalog, BackupLock.Kind.BASE, id);
    try {
      ownLock.awaitNoPrune(id, notices);
      return new PruneGuard(ownLock);
    } catch (IOException e) {
      ownLock.close();
      throw catalog.failure("write to", e);
    }
  }

  @Override
  public void close() {
    ownLock.close();
  }
}
