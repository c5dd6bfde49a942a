package io.silkkv.raftsm.shard;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.UnsupportedFormatException;
import io.silkkv.engine.ingest.BuiltTable;
import io.silkkv.engine.ingest.TableSummary;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.raftsm.command.Ingest;
import io.silkkv.raftsm.command.IngestCodec;
import io.silkkv.router.Limits;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tables that wait on a node for their ingest. They belong to no shard: a follower may get one
 * before it has applied the split that makes its shard.
 *
 * <pre>
 * staged/ID.FINGERPRINT.sst   verified and durable; see {@link IngestCodec#fingerprint}
 * staged/ID.NUMBER.part       an upload, or what a crash left of one
 * </pre>
 *
 * <p>A table that a log entry names stays until the shard has flushed that step. Then it goes if
 * the shard has ingested it. Any other table goes when its lease ends.
 *
 * <p>Thread-safe. The monitor is a leaf and is never held during I/O.
 */
public final class StagedTables {
  public static final long MAX_TABLE_BYTES = 256L << 20;

  /** Limits of all tables and uploads of a node. */
  static final long MAX_BYTES = 8L << 30;

  static final int MAX_TABLES = 4_096;

  /** Leases are counted in calls of {@link #age}, which come a second apart. */
  static final int LEASE = 3_600;

  static final int DISCARDED_LEASE = 10;

  private static final Logger LOG = LoggerFactory.getLogger(StagedTables.class);
  private static final String TABLE = ".sst";
  private static final String PART = ".part";

  private final FileSystem files;
  private final Path directory;
  private final LongSupplier space;

  /** Held, outside of the monitor, while a table's name is made or deleted. */
  private final Object naming = new Object();

  @GuardedBy("this")
  private final Map<Path, Table> tables = new HashMap<>();

  /** The final size of each upload. */
  @GuardedBy("this")
  private final Map<Path, Long> uploads = new HashMap<>();

  /** Guarded by the monitor of its owner. */
  private static final class Table {
    private final long bytes;
    private final Set<Use> uses = new HashSet<>();
    private int lease;

    Table(long bytes, int lease) {
      this.bytes = bytes;
      this.lease = lease;
    }
  }

  /** A step that names a table. */
  private record Use(ReplicaStore store, long index, UUID id) {}

  /** There is no space for a table now. */
  public static final class FullException extends IOException {
    private static final long serialVersionUID = 1L;

    public FullException(String message) {
      super(message);
    }
  }

  /**
   * Finds what an earlier process has staged.
   *
   * @param space bytes of the disk that may be filled now; must not wait
   */
  StagedTables(FileSystem files, Path directory, LongSupplier space) {
    this.files = files;
    this.directory = directory;
    this.space = space;
    try {
      if (files.exists(directory)) {
        // That process may have died between a rename and this fsync.
        files.syncDirectory(directory);
        for (String name : files.list(directory)) {
          Path file = directory.resolve(name);
          if (name.endsWith(TABLE) || name.endsWith(PART)) {
            tables.put(file, new Table(files.size(file), name.endsWith(TABLE) ? LEASE : 0));
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + directory, e);
    }
  }

  /**
   * Begins to receive a table. May be repeated, also while an earlier upload is open.
   *
   * @param limits of its keys and values
   * @throws IllegalArgumentException when the table is too large
   * @throws FullException when too much is staged, or the disk has less than twice its size free
   */
  public Upload begin(UUID id, TableSummary table, Limits limits) throws IOException {
    if (table.bytes() > MAX_TABLE_BYTES) {
      throw new IllegalArgumentException(
          "SST file " + id + " has " + table.bytes() + " bytes; the limit is " + MAX_TABLE_BYTES);
    }
    Path part = reserve(id, table.bytes(), space.getAsLong());
    try {
      synchronized (naming) {
        files.createDirectories(directory);
      }
      return new Upload(id, table, limits, part);
    } catch (IOException | RuntimeException e) {
      ended(part, false);
      throw e;
    }
  }

  private synchronized Path reserve(UUID id, long size, long free) throws FullException {
    int count = tables.size() + uploads.size();
    if (count >= MAX_TABLES || bytes() + size > MAX_BYTES) {
      throw new FullException(
          Plural.of(count, "SST file")
              + " of "
              + bytes()
              + " bytes wait for their ingest on this node; retry later");
    }
    if (free < 2 * (uploadBytes() + size)) {
      throw new FullException(
          "the disk has no space for an SST file of " + size + " bytes; free space or add nodes");
    }
    for (int number = 0; ; number++) {
      Path part = directory.resolve(id + "." + number + PART);
      if (!tables.containsKey(part) && uploads.putIfAbsent(part, size) == null) {
        return part;
      }
    }
  }

  /** The next sweep deletes what a failed upload has left. */
  private synchronized void ended(Path part, boolean staged) {
    Long size = uploads.remove(part);
    if (size != null && !staged) {
      tables.put(part, new Table(size, 0));
    }
  }

  /** A table on its way to the disk. Its calls block, paced as class TRANSFER. Not thread-safe. */
  public final class Upload implements AutoCloseable {
    private final UUID id;
    private final TableSummary announced;
    private final Limits limits;
    private final Path part;
    private final WritableFile out;
    private boolean staged;
    private boolean closed;

    private Upload(UUID id, TableSummary announced, Limits limits, Path part) throws IOException {
      this.id = id;
      this.announced = announced;
      this.limits = limits;
      this.part = part;
      this.out = files.createUncached(part, IoClass.TRANSFER);
    }

    /**
     * Appends the next bytes.
     *
     * @throws IllegalArgumentException when they are more than announced
     */
    public void write(ByteBuffer bytes) throws IOException {
      if (out.size() + bytes.remaining() > announced.bytes()) {
        throw bad("it has more than the announced " + announced.bytes() + " bytes");
      }
      out.write(bytes);
    }

    /**
     * Makes the table durable and verifies it. The upload is closed afterwards, whatever happens.
     *
     * @throws IllegalArgumentException when it is damaged, not what was announced, or has a key or
     *     value that a put could not have
     */
    public void finish() throws IOException {
      try (this) {
        if (out.size() != announced.bytes()) {
          throw bad("it ends after " + out.size() + " of " + announced.bytes() + " bytes");
        }
        out.sync();
        out.close();
        verify();
        publish(part, path(id, announced), announced.bytes());
        staged = true;
      }
    }

    private void verify() throws IOException {
      try {
        TableSummary found = BuiltTable.read(files, part, this::check);
        if (!found.equals(announced)) {
          throw bad("it is " + found + ", not the announced " + announced);
        }
      } catch (CorruptionException | UnsupportedFormatException e) {
        throw bad(String.valueOf(e.getMessage()));
      }
    }

    private void check(Slice key, Slice value) {
      if (key.isEmpty()) {
        throw bad("it has an empty key");
      }
      if (key.length() > limits.keyBytes() || value.length() > limits.valueBytes()) {
        throw bad(
            "a key of "
                + key.length()
                + " bytes with a value of "
                + value.length()
                + " is beyond "
                + limits);
      }
    }

    private IllegalArgumentException bad(String why) {
      return new IllegalArgumentException("SST file " + id + " is refused: " + why);
    }

    /** Gives the upload up unless it was finished. Idempotent. */
    @Override
    public void close() throws IOException {
      if (!closed) {
        closed = true;
        try {
          out.close();
        } finally {
          ended(part, staged);
        }
      }
    }
  }

  private void publish(Path part, Path file, long bytes) throws IOException {
    synchronized (naming) {
      if (renew(file)) {
        // An engine may have the first copy open.
        files.delete(part);
        return;
      }
      files.rename(part, file);
      files.syncDirectory(directory);
      synchronized (this) {
        tables.put(file, new Table(bytes, LEASE));
      }
    }
  }

  /** Whether a table is staged. If so, its lease begins anew. */
  public boolean has(UUID id, TableSummary table) {
    return renew(path(id, table));
  }

  /**
   * Whether the table of an ingest is staged, whose lease then begins anew; true when that has
   * none.
   */
  public boolean has(Ingest ingest) {
    return ingest.table() == null || has(ingest.id(), ingest.table());
  }

  private synchronized boolean renew(Path file) {
    Table table = tables.get(file);
    if (table != null) {
      table.lease = LEASE;
    }
    return table != null;
  }

  /** Lets a table go soon, unless an entry that is on its way names it. */
  public synchronized void discard(UUID id, TableSummary summary) {
    Table table = tables.get(path(id, summary));
    if (table != null) {
      table.lease = Math.min(table.lease, DISCARDED_LEASE);
    }
  }

  /** Size of all tables and uploads. */
  public synchronized long bytes() {
    return uploadBytes() + tables.values().stream().mapToLong(table -> table.bytes).sum();
  }

  private synchronized long uploadBytes() {
    return uploads.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Whether a sweep would have nothing to check. */
  public synchronized boolean isEmpty() {
    return tables.isEmpty();
  }

  /** Keeps the table of an ingest until a store has flushed a step; null when there is none. */
  synchronized @Nullable Path use(Ingest ingest, ReplicaStore store, long index) {
    Path file = ingest.table() == null ? null : path(ingest.id(), ingest.table());
    Table table = tables.get(file);
    if (table == null) {
      return null;
    }
    table.uses.add(new Use(store, index, ingest.id()));
    return file;
  }

  /** A store is deleted, and needs no table any more. */
  synchronized void forget(ReplicaStore store) {
    tables.values().forEach(table -> table.uses.removeIf(use -> use.store() == store));
  }

  /**
   * Shortens all leases. Call it only when all entries have been applied that this node had in its
   * logs at the last call: any of them may name a table.
   */
  public synchronized void age() {
    tables.values().forEach(table -> table.lease = Math.max(0, table.lease - 1));
  }

  /** Deletes the tables that nobody needs. May block. */
  public void sweep() {
    uses()
        .forEach((file, uses) -> {
          if (uses.stream().allMatch(use -> use.store().hasFlushed(use.index()))) {
            boolean ingested =
                uses.stream().anyMatch(use -> use.store().ingests().hasIngested(use.id()));
            synchronized (naming) {
              if (release(file, uses, ingested)) {
                delete(file);
              }
            }
          }
        });
  }

  private synchronized Map<Path, Set<Use>> uses() {
    Map<Path, Set<Use>> all = new HashMap<>();
    tables.forEach((file, table) -> all.put(file, Set.copyOf(table.uses)));
    return all;
  }

  /** Ends uses; returns whether the table is forgotten with that. */
  private synchronized boolean release(Path file, Set<Use> flushed, boolean ingested) {
    Table table = tables.get(file);
    if (table == null) {
      return false;
    }
    table.uses.removeAll(flushed);
    return table.uses.isEmpty() && (ingested || table.lease == 0) && tables.remove(file, table);
  }

  private void delete(Path file) {
    try {
      if (files.exists(file)) {
        files.delete(file);
      }
    } catch (IOException e) {
      LOG.warn("cannot delete {}; the next start tries again", file, e);
    }
  }

  private Path path(UUID id, TableSummary table) {
    return directory.resolve(id + "." + IngestCodec.fingerprint(table) + TABLE);
  }
}
