package io.silkkv.ops.backup.catalog;

import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.ops.backup.store.OutageException;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Adds one backup to a catalog. Without {@link #commit} there is none, but the next attempt finds
 * the uploaded files. Fails with {@link OpsException}. Thread-safe.
 */
public final class BackupWriter implements AutoCloseable {
  private final BackupCatalog catalog;
  private final List<String> earlierIds;
  private final BackupLock ownLock;
  private final Consumer<String> notices;

  private final StoredFiles before;

  /** By hash. */
  private final Set<String> uploaded = ConcurrentHashMap.newKeySet();

  BackupWriter(
      BackupCatalog catalog, List<String> earlierIds, BackupLock ownLock, Consumer<String> notices)
      throws IOException {
    this.catalog = catalog;
    this.earlierIds = earlierIds;
    this.ownLock = ownLock;
    this.notices = notices;
    this.before = catalog.files();
  }

  /** An id for the backup, after those of all that existed when it began. */
  public String newId(Instant taken) {
    return BackupIds.next(earlierIds, taken, catalog.runtime().newId());
  }

  /** Whether the destination has this content, where a restore can read it. Does no I/O. */
  public boolean has(Backup.File file) {
    return uploaded.contains(file.sha256())
        || before.intact(file).filter(item -> !item.archived()).isPresent();
  }

  /** Begins to store a file. Its hash must be known, because its encryption depends on its name. */
  public Upload upload(Backup.File file) {
    try {
      return new Upload(file);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Makes the backup exist, if all its files do. */
  public void commit(Backup backup) {
    commit(backup, false);
  }

  private void commit(Backup backup, boolean isBase) {
    try {
      byte[] description = Description.encode(backup, isBase, catalog.keyring().encryption());
      confirm(backup);
      catalog.store().put(BackupCatalog.descriptionPath(backup.id()), description);
      // If its lock looked expired, a prune may have begun between the two steps. Only a clock
      // could rule that out. Later prunes see the description.
      confirm(backup);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Like {@link #commit}, for a backup that restore points will build on. */
  public void commitAsBase(Backup backup) {
    commit(backup, true);
  }

  private void confirm(Backup backup) throws IOException {
    ownLock.awaitNoPrune("", notices);
    // The keys of the destination may have changed since the backup began.
    var _ = catalog.ids();
    StoredFiles stored = catalog.files();
    for (Backup.File file : backup.files()) {
      if (stored.find(file).isEmpty()) {
        catalog.store().delete(BackupCatalog.descriptionPath(backup.id()));
        throw new IOException(
            catalog.paths(file).get(0) + " was deleted during the backup; run it again");
      }
    }
  }

  private OpsException failure(IOException cause) {
    OpsException failure = catalog.failure("write to", cause);
    return cause instanceof OutageException
        ? new OpsException(
            failure.exitCode(), failure.getMessage() + "; run the command again to resume", cause)
        : failure;
  }

  @Override
  public void close() {
    ownLock.close();
  }

  /** A file on its way. Closing drops it unless it is finished. Not buffered, not thread-safe. */
  public final class Upload extends OutputStream {
    private final Backup.File file;
    private final String path;
    private final ObjectStore.Draft draft;
    private final OutputStream out;
    private final MessageDigest digest = Sha256.start();
    private long bytes;

    private Upload(Backup.File file) throws IOException {
      this.file = file;
      this.path = catalog.paths(file).get(0);
      this.draft = catalog.store().draft();
      this.out = catalog.keyring().encryption().encrypting(path, draft.stream());
    }

    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] source, int from, int count) {
      try {
        out.write(source, from, count);
      } catch (IOException e) {
        throw failure(e);
      }
      digest.update(source, from, count);
      bytes += count;
    }

    /** Stores the file durably. Returns false, and stores nothing, if it got other content. */
    public boolean finish() {
      if (bytes != file.bytes() || !Sha256.hex(digest).equals(file.sha256())) {
        return false;
      }
      try {
        out.close();
        draft.publish(path);
      } catch (IOException e) {
        throw failure(e);
      }
      uploaded.add(file.sha256());
      return true;
    }

    @Override
    public void close() {
      try {
        draft.close();
      } catch (IOException e) {
        throw failure(e);
      }
    }
  }
}
