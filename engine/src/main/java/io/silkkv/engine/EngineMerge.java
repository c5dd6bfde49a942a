package io.silkkv.engine;

import io.silkkv.engine.api.EngineIoException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.PinnedTables;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.ExpiringValue;
import io.silkkv.engine.base.ValueKind;
import io.silkkv.engine.checkpoint.PinnedVersion;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.VolumeException;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.range.RangeDeletions;
import io.silkkv.engine.rebuild.Rebuilder;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.sstable.BlobReference;
import io.silkkv.engine.sstable.SSTableProperties;
import io.silkkv.engine.sstable.SSTableReader;
import io.silkkv.engine.sstable.SSTableWriter;
import io.silkkv.engine.version.BlobFileUsage;
import io.silkkv.engine.version.BlobSlots;
import io.silkkv.engine.version.DirectoryImage;
import io.silkkv.engine.version.FileNames;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.StoredState;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.version.Tier;
import io.silkkv.engine.version.VersionEdit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Makes one engine directory from checkpoints of disjoint key ranges. Tables inside their part's
 * range are linked, those outside are dropped, and those that cross a bound are rewritten, as are
 * those whose TTLs move to another clock. No range tombstone reaches into another part, so the
 * unrelated sequences of two parts are never compared. Blob files are only linked.
 *
 * <p>Every table keeps its level. Level 0 is ordered by largest sequence, which stays right: an
 * entry there is newer than all entries of any older table that has its key.
 */
public final class EngineMerge {
  /** Clients wait for a merge, so it is not throttled. */
  private static final IoClass WHY = IoClass.RECOVERY;

  private final EngineResources resources;
  private final FileSystem files;
  private final EngineOptions options;
  private final Path target;
  private final List<VersionEdit.Added> tables = new ArrayList<>();

  /** The new numbers of the blob files that the part at hand has brought so far. */
  private final Map<Long, Long> blobNumbers = new HashMap<>();

  private long lastNumber;

  /**
   * The keys of {@code [start, end)} in a checkpoint.
   *
   * @param checkpoint made by {@link io.silkkv.engine.api.StorageEngine#checkpoint}; only read
   * @param clockShift how far the new engine's clock is ahead of this part's; its keys keep their
   *     time left
   * @param pinned null unless the directory is that of an open engine
   */
  public record Part(
      Path checkpoint, Slice start, Slice end, long clockShift, @Nullable PinnedTables pinned) {
    /** One in a checkpoint. */
    public Part(Path checkpoint, Slice start, Slice end, long clockShift) {
      this(checkpoint, start, end, clockShift, null);
    }

    /** One in an open {@link LsmEngine}. The merge fails if that engine is closed meanwhile. */
    public Part(PinnedTables pinned, Slice start, Slice end, long clockShift) {
      this(pinned.directory(), start, end, clockShift, pinned);
    }

    /** One whose clock goes on. */
    public Part(Path checkpoint, Slice start, Slice end) {
      this(checkpoint, start, end, 0);
    }

    /**
     * @throws IllegalArgumentException when the range is empty
     */
    public Part {
      if (start.compareTo(end) >= 0) {
        throw new IllegalArgumentException(
            "the range of " + checkpoint + " must end after its start");
      }
    }
  }

  private EngineMerge(EngineResources resources, EngineOptions options, Path target) {
    this.resources = resources;
    this.files = resources.files();
    this.options = options;
    this.target = target;
  }

  /**
   * Writes the directory and makes it durable. Keys keep their versions. A failure removes what was
   * written. A crash may leave a directory without CURRENT, which the caller must remove.
   *
   * @param parts in key order
   * @param target does not exist yet; on the file system of the parts
   * @param position what the new engine has flushed; no part has a larger sequence
   * @param attachment the owner's state at that position
   * @throws IllegalArgumentException when parts overlap or the sequence is too small
   * @throws io.silkkv.engine.api.CorruptionException when a file that it reads is damaged
   * @throws EngineIoException when the target exists or the file system fails
   */
  public static void write(
      EngineResources resources,
      EngineOptions options,
      List<Part> parts,
      Path target,
      LogPosition position,
      byte[] attachment) {
    for (int i = 1; i < parts.size(); i++) {
      if (parts.get(i - 1).end().compareTo(parts.get(i).start()) > 0) {
        throw new IllegalArgumentException(parts.get(i - 1) + " must end before " + parts.get(i));
      }
    }
    var flushed = new VersionEdit.Flushed(position, Slice.wrap(attachment));
    while (true) {
      EngineMerge merge = new EngineMerge(resources, options, target);
      try {
        DirectoryImage.write(resources.files(), target, () -> merge.fill(parts, flushed));
        return;
      } catch (IOException e) {
        throw new EngineIoException("merge engines into " + target, e);
      } catch (EngineIoException e) {
        // After the failure of a volume, the next attempt writes to another.
        if (!VolumeException.isBehind(e)) {
          throw e;
        }
      }
    }
  }

  /** Makes one engine directory from damaged copies of the same keys. */
  public static Rebuilder rebuilder(EngineResources resources, EngineOptions options) {
    return new Rebuilder(
        resources.files(),
        options.layout(Tier.LAST),
        options.get(EngineOption.TARGET_FILE_BYTES),
        resources.diskSpace(),
        resources.wallClock());
  }

  private DirectoryImage fill(List<Part> parts, VersionEdit.Flushed flushed) throws IOException {
    for (Part part : parts) {
      if (part.pinned() == null) {
        StoredState state = StoredState.read(files, part.checkpoint());
        takeAll(part, state.levels(), state.flushed().position(), flushed.position());
      } else {
        takePinned(part, (PinnedVersion) part.pinned(), flushed.position());
      }
    }
    return new DirectoryImage(flushed, Levels.of(tables), ++lastNumber);
  }

  private void takePinned(Part part, PinnedVersion pinned, LogPosition merged) throws IOException {
    try {
      takeAll(part, pinned.state().version().levels(), pinned.state().flushed().position(), merged);
    } catch (IOException | RuntimeException e) {
      pinned.checkOpen();
      throw e;
    }
    pinned.checkOpen();
  }

  private void takeAll(Part part, Levels levels, LogPosition own, LogPosition merged)
      throws IOException {
    if (own.sequence() > merged.sequence()) {
      throw new IllegalArgumentException(
          merged + " has a smaller sequence than " + own + " of " + part);
    }
    blobNumbers.clear();
    for (int level = 0; level < Levels.COUNT; level++) {
      for (TableMetadata table : levels.tables(level)) {
        take(part, levels, level, table);
      }
    }
  }

  private void take(Part part, Levels shape, int level, TableMetadata table) throws IOException {
    if (table.endsBefore(part.start()) || table.smallest().compareTo(part.end()) >= 0) {
      return;
    }
    Path source = part.checkpoint().resolve(FileNames.table(table.number()));
    boolean startsInside = table.smallest().compareTo(part.start()) >= 0;
    if (startsInside && table.endsBefore(part.end()) && !needsShift(part, source, table)) {
      files.link(source, path(++lastNumber));
      add(part, level, table, lastNumber);
      return;
    }
    // The file may hold stale entries before the first key that the manifest states.
    Slice from = startsInside ? table.smallest() : part.start();
    try (SSTableReader reader = open(source, table);
        InternalIterator entries = reader.iterator(WHY, false)) {
      RangeDeletions ranges = reader.properties().ranges().within(from, part.end());
      entries.seek(from, Long.MAX_VALUE);
      if (isBefore(entries, part.end()) || !ranges.isEmpty()) {
        long number = ++lastNumber;
        BlobSlots slots = new BlobSlots();
        SSTableProperties written = copy(entries, part, ranges, slots, path(number));
        long covered = shape.bytesCovered(level, ranges);
        TableMetadata plain = TableMetadata.of(number, written, table.createdSeconds(), covered);
        add(part, level, slots.listIn(plain, table::share), number);
      }
    }
  }

  /** Lists a table under its new number, and brings its blob files along. */
  private void add(Part part, int level, TableMetadata table, long number) throws IOException {
    for (BlobFileUsage share : table.blobs()) {
      if (!blobNumbers.containsKey(share.number())) {
        files.link(part.checkpoint().resolve(FileNames.table(share.number())), path(++lastNumber));
        blobNumbers.put(share.number(), lastNumber);
      }
    }
    TableMetadata listed =
        table.renumbered(number, old -> Objects.requireNonNull(blobNumbers.get(old)));
    tables.add(new VersionEdit.Added(level, listed));
  }

  private boolean needsShift(Part part, Path source, TableMetadata table) throws IOException {
    if (part.clockShift() == 0) {
      return false;
    }
    try (SSTableReader reader = open(source, table)) {
      return reader.hasExpiring();
    }
  }

  private SSTableReader open(Path path, TableMetadata table) throws IOException {
    long cacheId = resources.cache().newId();
    return SSTableReader.open(
        files.openUncached(path),
        path.toString(),
        cacheId,
        resources.cache(),
        WHY,
        table.listing());
  }

  private SSTableProperties copy(
      InternalIterator entries, Part part, RangeDeletions ranges, BlobSlots slots, Path path)
      throws IOException {
    // The layout of flushes is the quickest to write.
    var writer =
        new SSTableWriter(
            files.createUncached(path, WHY), path.toString(), options.tableOptions(Tier.UPPER));
    try {
      for (; isBefore(entries, part.end()); entries.next()) {
        Slice value = entries.value();
        if (entries.kind() == ValueKind.EXPIRING) {
          value =
              ExpiringValue.encode(
                  ExpiringValue.expiresAt(value) + part.clockShift(), ExpiringValue.value(value));
        } else if (entries.kind() == ValueKind.REFERENCE) {
          BlobReference reference = BlobReference.decode(value);
          long until = reference.expiresAt();
          value = slots.store(reference.expiringAt(until == 0 ? 0 : until + part.clockShift()));
        }
        writer.add(entries.key(), entries.sequence(), entries.kind(), value);
      }
      return writer.finish(ranges);
    } finally {
      writer.abandon();
    }
  }

  private static boolean isBefore(InternalIterator entries, Slice end) {
    return entries.valid() && entries.key().compareTo(end) < 0;
  }

  private Path path(long number) {
    return target.resolve(FileNames.table(number));
  }
}
