package io.silkkv.engine.version;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineIoException;
import io.silkkv.engine.cache.BlockCache;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.VolumeException;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.engine.sstable.SSTableOptions;
import io.silkkv.engine.sstable.SSTableReader;
import io.silkkv.engine.sstable.SSTableWriter;
import io.silkkv.engine.volume.MultiVolumeFileSystem;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/** Makes and opens the table files of one engine directory. Thread-safe. */
public final class TableStore {
  private final FileSystem files;
  private final Path directory;
  private final Function<Tier, TableLayout> options;
  private final BlockCache cache;
  private final ObsoleteFiles obsoleteFiles;
  private final AtomicLong tableMemory;

  /**
   * @param options layout of tables by where they are written to, as of now
   * @param tableMemory counts the memory that open tables hold, in bytes
   */
  public TableStore(
      FileSystem files,
      Path directory,
      Function<Tier, TableLayout> options,
      BlockCache cache,
      ObsoleteFiles obsoleteFiles,
      AtomicLong tableMemory) {
    this.files = files;
    this.directory = directory;
    this.options = options;
    this.cache = cache;
    this.obsoleteFiles = obsoleteFiles;
    this.tableMemory = tableMemory;
  }

  public Path directory() {
    return directory;
  }

  /** Whether a table is laid out as one that would be written to a place now. */
  public boolean fits(TableFile table, Tier tier) {
    SSTableOptions wanted = layout(tier).table();
    boolean sameCompression = table.reader().properties().compression() == wanted.compression();
    if (table.reader().isForIngest()) {
      // It is compressed for the last level, and passes the others as it is.
      return tier != Tier.LAST || sameCompression;
    }
    // The last level may have a dictionary, and filters of its own size.
    return sameCompression
        && wanted.dictionaryBytes() == 0
        && wanted.bloomBitsPerKey() == layout(Tier.UPPER).table().bloomBitsPerKey();
  }

  /** Layout of tables that are written to a place now. A job asks once, for all of its tables. */
  public TableLayout layout(Tier tier) {
    return options.apply(tier);
  }

  /**
   * Creates a table file of a number that was never used.
   *
   * @param overlap see {@link Overlap}; only asked for when there are several volumes
   */
  SSTableWriter create(
      long number, SSTableOptions layout, IoClass why, Supplier<Map<Path, Double>> overlap) {
    Path path = path(number);
    try {
      WritableFile file =
          files instanceof MultiVolumeFileSystem spread
              ? spread.createTable(path, why, overlap)
              : files.createUncached(path, why);
      return new SSTableWriter(file, path.toString(), layout);
    } catch (IOException e) {
      throw new EngineIoException("create " + path, e);
    }
  }

  /**
   * Makes the names of new tables durable. Has to come between finishing a table and the edit that
   * adds it: an edit must never name a table that a crash can take away.
   */
  public void syncNames() {
    try {
      files.syncDirectory(directory);
    } catch (IOException e) {
      throw new EngineIoException("sync directory " + directory, e);
    }
  }

  /**
   * Opens a table for an ingest where it is staged. Reads only its end, and that through the page
   * cache, where its verification has left it.
   *
   * @throws CorruptionException when the file is missing, damaged or not built for an ingest
   */
  public TableFile openStaged(Path path, long number, long sequence, long createdSeconds) {
    var listing = new SSTableReader.Listing(sequence, List.of());
    SSTableReader reader;
    try {
      reader =
          SSTableReader.open(
              files.open(path), path.toString(), cache.newId(), cache, IoClass.METADATA, listing);
    } catch (NoSuchFileException e) {
      throw new CorruptionException(path.toString(), -1, "the staged SST file is missing");
    } catch (IOException e) {
      throw new EngineIoException("open " + path, e);
    }
    if (!reader.isForIngest()) {
      reader.close();
      throw new CorruptionException(path.toString(), -1, "it was not built for an ingest");
    }
    TableMetadata table = TableMetadata.of(number, reader.properties(), createdSeconds, 0);
    return new TableFile(table, path, reader, obsoleteFiles, tableMemory, Map.of());
  }

  /** Links a staged table into the directory and opens it there. See {@link #syncNames}. */
  public TableFile link(TableFile staged, IoClass why) {
    try {
      files.link(staged.path(), path(staged.metadata().number()));
    } catch (IOException e) {
      throw new EngineIoException("link " + staged.path() + " into " + directory, e);
    }
    try {
      return open(staged.metadata(), Map.of(), why);
    } catch (CorruptionException e) {
      if (!VolumeException.isBehind(e)) {
        throw e;
      }
      // The flush must end all the same. The table is open already, and is damaged like any other.
      return staged.from(staged.metadata().smallest());
    }
  }

  /** Reports a table that went with a dead volume, so that the repair waits for no read of it. */
  public void findLoss(Version tree, DamagedTables damaged) {
    if (!(files instanceof MultiVolumeFileSystem spread)
        || !spread.hasDeadVolume()
        || damaged.count() > 0) {
      return;
    }
    for (TableFile table : tree.files()) {
      String why = spread.whyLost(table.path());
      if (why != null) {
        damaged.add(table.metadata(), new CorruptionException(table.path().toString(), -1, why));
        return;
      }
    }
  }

  /** Gives up a table that was begun; its file goes soon. */
  void abandon(long number, SSTableWriter writer) {
    writer.abandon();
    obsoleteFiles.add(path(number), 0, () -> {});
  }

  /** Gives up a table that was finished but that no edit names; its file goes soon. */
  public void discard(TableFile table) {
    table
        .metadata()
        .ownBlobs()
        .ifPresent(own -> Objects.requireNonNull(table.blobs().get(own.number())).markObsolete());
    table.markObsolete();
    table.release();
  }

  /**
   * Opens a table that the manifest names, or will.
   *
   * @param blobFiles open ones by number, among them all that it refers to
   * @param why class of the reads
   * @throws CorruptionException when the file is missing, damaged, or not the one that was written
   */
  TableFile open(TableMetadata table, Map<Long, TableFile> blobFiles, IoClass why) {
    Map<Long, TableFile> blobs = new HashMap<>();
    for (BlobFileUsage share : table.blobs()) {
      blobs.put(share.number(), Objects.requireNonNull(blobFiles.get(share.number())));
    }
    Path path = path(table.number());
    SSTableReader reader = read(path, table.fileBytes(), table.listing(), why);
    return new TableFile(table, path, reader, obsoleteFiles, tableMemory, new HashMap<>(blobs));
  }

  /** As {@link #open}, for a blob file. */
  TableFile openBlobs(BlobFileUsage file, IoClass why) {
    Path path = path(file.number());
    SSTableReader reader = read(path, file.fileBytes(), SSTableReader.Listing.NONE, why);
    TableMetadata table = TableMetadata.of(file.number(), reader.properties(), 0, 0);
    return new TableFile(table, path, reader, obsoleteFiles, tableMemory, Map.of());
  }

  private SSTableReader read(Path path, long bytes, SSTableReader.Listing listing, IoClass why) {
    Object identity;
    ReadableFile file;
    try {
      identity = files.identity(path);
      file = files.openUncached(path);
    } catch (NoSuchFileException e) {
      throw new CorruptionException(
          path.toString(), -1, "the manifest names this SST file, but it is missing");
    } catch (IOException e) {
      throw new EngineIoException("open " + path, e);
    }
    if (file.size() != bytes) {
      close(file, path);
      throw new CorruptionException(
          path.toString(), -1, "it has " + file.size() + " bytes, the manifest says " + bytes);
    }
    long cacheId = cache.sharedId(identity);
    return SSTableReader.open(file, path.toString(), cacheId, cache, why, listing);
  }

  private Path path(long number) {
    return directory.resolve(FileNames.table(number));
  }

  private static void close(ReadableFile file, Path path) {
    try {
      file.close();
    } catch (IOException e) {
      throw new EngineIoException("close " + path, e);
    }
  }
}
