package io.silkkv.ops.backup.catalog;

import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.ops.backup.store.OutageException;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.UserFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.List;
import java.util.Map;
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

  /** By hash: whether a file that this writer has read or stored is intact. */
  private final Map<String, Boolean> known = new ConcurrentHashMap<>();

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

  /** The size of the files that the destination had at the beginning. */
  public long storedBytes() {
    return before.bytes();
  }

  /**
   * Whether the destination has this content, where a restore can read it, and without known
   * damage. Does no I/O.
   */
  public boolean has(Backup.File file) {
    return known.getOrDefault(
        file.sha256(), before.intact(file).filter(item -> !item.archived()).isPresent());
  }

  /**
   * Reads a file that it {@link #has}, unless it has read or stored that before. If the file proves
   * unusable, it no longer has it.
   *
   * @param content is given what was read
   */
  public void reread(Backup.File file, OutputStream content) {
    if (known.containsKey(file.sha256()) || !has(file)) {
      return;
    }
    try {
      catalog.copy(file, content);
      known.put(file.sha256(), true);
    } catch (DamagedException | FileSystemException e) {
      notices.accept("replacing a stored file: " + UserFiles.reason(e));
      known.putIfAbsent(file.sha256(), false);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Begins to store a file. Its hash must be known, because its encryption depends on its name. */
  public Upload upload(Backup.File file) {
    try {
      return new Upload(file);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Makes the backup exist, if all its files do, and none is known to be damaged. */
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
    try {
      catalog.checkFiles(backup);
    } catch (DamagedException e) {
      catalog.store().delete(BackupCatalog.descriptionPath(backup.id()));
      throw new IOException(
          e.getMessage()
              + ": it was "
              + (e.isMissing() ? "deleted" : "found damaged")
              + " during the backup; run it again",
          e);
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
      known.put(file.sha256(), true);
      catalog.marks().clear(path);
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
