package io.silkkv.ops.backup.catalog;

import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.ops.backup.store.OutageException;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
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
  private final Catalog catalog;
  private final List<String> earlierIds;
  private final Lease lease;
  private final Consumer<String> notices;

  /** Size by hash, of each file in the destination that a restore could read. */
  private final Map<String, Long> stored;

  BackupWriter(Catalog catalog, List<String> earlierIds, Lease lease, Consumer<String> notices)
      throws IOException {
    this.catalog = catalog;
    this.earlierIds = earlierIds;
    this.lease = lease;
    this.notices = notices;
    this.stored = new ConcurrentHashMap<>(catalog.readableSizes());
  }

  /** An id for the backup, after those of all that existed when it began. */
  public String newId(Instant taken) {
    return BackupIds.next(earlierIds, taken);
  }

  /** Whether the destination has this content. Does no I/O. */
  public boolean has(Backup.File file) {
    return stored.getOrDefault(file.sha256(), -1L) == file.bytes();
  }

  public Upload upload() {
    try {
      return new Upload(catalog.store().draft());
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Makes the backup exist, if all its files do. */
  public void commit(Backup backup) {
    byte[] description = Description.encode(backup);
    if (description.length > Description.MAX_BYTES) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          backup.files().size() + " files are too many for a backup; raise target-file-bytes");
    }
    try {
      confirm(backup);
      catalog.store().put(Catalog.descriptionPath(backup.id()), description);
      // If its lock looked expired, a prune may have begun between the two steps. Only a clock
      // could rule that out. Later prunes see the description.
      confirm(backup);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private void confirm(Backup backup) throws IOException {
    lease.awaitNo(Lease.Kind.PRUNE, notices);
    Map<String, Long> sizes = catalog.fileSizes();
    for (Backup.File file : backup.files()) {
      if (!sizes.containsKey(file.sha256())) {
        catalog.store().delete(Catalog.descriptionPath(backup.id()));
        throw new IOException(
            Catalog.filePath(file.sha256()) + " was deleted during the backup; run it again");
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
    lease.close();
  }

  /** A file on its way. Closing drops it unless it is finished. Not buffered, not thread-safe. */
  public final class Upload extends OutputStream {
    private final ObjectStore.Draft draft;
    private final MessageDigest digest = Sha256.start();
    private long bytes;

    private Upload(ObjectStore.Draft draft) {
      this.draft = draft;
    }

    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] source, int from, int count) {
      try {
        draft.write(ByteBuffer.wrap(source, from, count));
      } catch (IOException e) {
        throw failure(e);
      }
      digest.update(source, from, count);
      bytes += count;
    }

    /**
     * Stores the file durably.
     *
     * @param name in the engine directory
     */
    public Backup.File finish(String name) {
      Backup.File file = new Backup.File(name, bytes, Sha256.hex(digest));
      try {
        draft.publish(Catalog.filePath(file.sha256()));
      } catch (IOException e) {
        throw failure(e);
      }
      stored.put(file.sha256(), bytes);
      return file;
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
