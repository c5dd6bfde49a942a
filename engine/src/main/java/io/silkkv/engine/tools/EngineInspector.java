package io.silkkv.engine.tools;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.ExpiringValue;
import io.silkkv.engine.cache.BlockCache;
import io.silkkv.engine.compaction.LevelStatistics;
import io.silkkv.engine.compaction.LevelTargets;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.range.RangeDeletion;
import io.silkkv.engine.sstable.BlobReference;
import io.silkkv.engine.sstable.SSTableProperties;
import io.silkkv.engine.sstable.SSTableReader;
import io.silkkv.engine.version.BlobFileUsage;
import io.silkkv.engine.version.FileNames;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveBlobFiles;
import io.silkkv.engine.version.StoredState;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.version.VersionEdit;
import io.silkkv.engine.volume.OfflineFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes, verifies and dumps the files of a stopped engine or a checkpoint, like RocksDB's
 * {@code ldb} and {@code sst_dump}. It changes nothing. Its results for the directory of an open
 * engine are meaningless, because files come and go there.
 */
public final class EngineInspector {
  private final FileSystem files;

  /**
   * A file that is not what it should be.
   *
   * @param file its name in the directory
   * @param message what is wrong
   */
  public record Problem(String file, String message) {}

  /**
   * How far a verification is.
   *
   * @param file the table that was read last
   * @param tables tables read so far
   * @param allTables tables to read
   * @param bytes bytes read so far
   * @param allBytes bytes to read
   */
  public record Progress(String file, int tables, int allTables, long bytes, long allBytes) {}

  /**
   * What a directory holds.
   *
   * @param manifest name of the manifest in use
   * @param flushed how far the tables reflect the log
   * @param attachmentBytes size of the owner's state that is stored beside it
   * @param baseLevel the level that L0 is merged into
   * @param levels statistics per level, from L0 down
   */
  public record Summary(
      String manifest,
      LogPosition flushed,
      int attachmentBytes,
      int baseLevel,
      List<EngineStats.Level> levels) {
    public Summary {
      levels = List.copyOf(levels);
    }
  }

  public EngineInspector(FileSystem files) {
    this.files = files;
  }

  /** For files of this machine. */
  public static EngineInspector local() {
    return new EngineInspector(new OfflineFileSystem(new LocalFileSystem(new IoCounters())));
  }

  /**
   * What a directory holds, as its manifest says.
   *
   * @param options decides how large levels may be
   * @throws CorruptionException when the manifest cannot be read
   */
  public Summary summary(Path directory, EngineOptions options) throws IOException {
    StoredState state = StoredState.read(files, directory);
    LevelTargets targets = LevelTargets.of(state.levels(), options);
    LiveBlobFiles blobs = LiveBlobFiles.of(state.levels());
    return new Summary(
        state.manifest(),
        state.flushed().position(),
        state.flushed().attachment().length(),
        targets.baseLevel(),
        LevelStatistics.of(state.levels(), targets, blobs, level -> EngineStats.Written.NONE));
  }

  /** The blob files of a directory, as its manifest says. Fails as {@link #summary} does. */
  public EngineStats.Blobs blobs(Path directory) throws IOException {
    return LevelStatistics.of(LiveBlobFiles.of(StoredState.read(files, directory).levels()));
  }

  /**
   * Reads every byte of every table and blob file that the manifest names, and compares both.
   *
   * @param progress told after each table
   * @return what is wrong; empty when all is well
   */
  public List<Problem> verify(Path directory, Consumer<Progress> progress) throws IOException {
    StoredState state;
    try {
      state = StoredState.read(files, directory);
    } catch (EngineException e) {
      return List.of(new Problem(FileNames.CURRENT, String.valueOf(e.getMessage())));
    }
    List<Problem> problems = new ArrayList<>();
    List<Check> checks = checks(directory, state.levels());
    long allBytes = checks.stream().mapToLong(Check::bytes).sum();
    long bytes = 0;
    for (int i = 0; i < checks.size(); i++) {
      Check check = checks.get(i);
      String name = String.valueOf(check.file().getFileName());
      try {
        verify(check);
      } catch (EngineException e) {
        problems.add(new Problem(name, String.valueOf(e.getMessage())));
      } catch (IOException e) {
        problems.add(new Problem(name, "it cannot be read: " + e));
      }
      bytes += check.bytes();
      progress.accept(new Progress(name, i + 1, checks.size(), bytes, allBytes));
    }
    return List.copyOf(problems);
  }

  /** A file to verify; {@code table} is null for a blob file. */
  private record Check(Path file, long bytes, @Nullable TableMetadata table) {}

  private static List<Check> checks(Path directory, Levels levels) {
    List<Check> checks = new ArrayList<>();
    for (List<TableMetadata> level : levels.byLevel()) {
      for (TableMetadata table : level) {
        Path file = directory.resolve(FileNames.table(table.number()));
        checks.add(new Check(file, table.fileBytes(), table));
      }
    }
    for (BlobFileUsage blobs : LiveBlobFiles.of(levels).files().values()) {
      Path file = directory.resolve(FileNames.table(blobs.number()));
      checks.add(new Check(file, blobs.fileBytes(), null));
    }
    return checks;
  }

  private void verify(Check check) throws IOException {
    String name = check.file().toString();
    if (!files.exists(check.file())) {
      throw new CorruptionException(
          name, -1, "the manifest names this SST file, but it is missing");
    }
    TableMetadata table = check.table();
    try (SSTableReader reader =
        open(check.file(), table == null ? SSTableReader.Listing.NONE : table.listing())) {
      long bytes = reader.properties().fileBytes();
      if (table != null) {
        compare(reader, table);
      } else if (bytes != check.bytes()) {
        throw new CorruptionException(
            name, -1, "it has " + bytes + " bytes, the manifest says " + check.bytes());
      }
      reader.verify(() -> false);
    }
  }

  private static void compare(SSTableReader reader, TableMetadata expected) {
    TableMetadata found =
        TableMetadata.of(
            expected.number(),
            reader.properties(),
            expected.createdSeconds(),
            expected.ranges().coveredBytes());
    boolean same =
        found.fileBytes() == expected.fileBytes()
            && found.entries() == expected.entries()
            && found.deletions() == expected.deletions()
            && found.smallestSequence() == expected.smallestSequence()
            && found.largestSequence() == expected.largestSequence()
            && found.smallest().compareTo(expected.smallest()) <= 0
            && found.largest().equals(expected.largest())
            && found.ranges().equals(expected.ranges());
    if (!same) {
      throw new CorruptionException(
          reader.name(), -1, "it holds " + found + ", the manifest says " + expected);
    }
  }

  private SSTableReader open(Path path, SSTableReader.Listing listing) throws IOException {
    BlockCache cache = new BlockCache(0);
    return SSTableReader.open(
        files.open(path), path.toString(), cache.newId(), cache, IoClass.SCRUB, listing);
  }

  /**
   * Writes what a table holds: its properties, then its entries.
   *
   * @param limit most entries to write
   */
  public void dumpTable(Path table, long limit, Consumer<String> lines) throws IOException {
    try (SSTableReader reader = open(table, SSTableReader.Listing.NONE);
        InternalIterator entries = reader.iterator(IoClass.SCRUB, false)) {
      SSTableProperties properties = reader.properties();
      lines.accept("file bytes        " + properties.fileBytes());
      lines.accept("entries           " + properties.entries());
      lines.accept("deletions         " + properties.deletions());
      lines.accept("key bytes         " + properties.rawKeyBytes());
      lines.accept("value bytes       " + properties.rawValueBytes());
      lines.accept(
          "sequences         "
              + properties.smallestSequence()
              + " to "
              + properties.largestSequence());
      if (reader.isForIngest()) {
        lines.accept("ingested          the manifest has the sequence of all entries");
      }
      lines.accept("compression       " + properties.compression());
      lines.accept("prefixes          " + properties.prefixes());
      lines.accept("smallest key      " + text(properties.smallest()));
      lines.accept("largest key       " + text(properties.largest()));
      for (RangeDeletion range : properties.ranges().deletions()) {
        lines.accept(
            text(range.start())
                + " to "
                + text(range.end())
                + " @"
                + range.sequence()
                + " DELETE RANGE");
      }
      long written = 0;
      for (entries.seekToFirst(); entries.valid() && written < limit; entries.next()) {
        String value =
            switch (entries.kind()) {
              case DELETE -> "";
              case PUT -> " " + count(entries.value().length(), "byte", "bytes");
              case EXPIRING ->
                  " "
                      + count(ExpiringValue.value(entries.value()).length(), "byte", "bytes")
                      + ", until "
                      + ExpiringValue.expiresAt(entries.value())
                      + " ms";
              case REFERENCE -> text(BlobReference.decode(entries.value()));
            };
        lines.accept(
            text(entries.key()) + " @" + entries.sequence() + " " + entries.kind() + value);
        written++;
      }
    }
  }

  /** Writes the edits of a manifest, one line for each part of an edit. */
  public void dumpManifest(Path manifest, Consumer<String> lines) throws IOException {
    boolean torn =
        StoredState.readEdits(files, manifest, (offset, edit) -> dump(offset, edit, lines));
    if (torn) {
      lines.accept("the file ends within an edit that was never made durable");
    }
  }

  private static void dump(long offset, VersionEdit edit, Consumer<String> lines) {
    lines.accept("edit at " + offset + ", next file " + edit.nextFileNumber());
    VersionEdit.@Nullable Flushed flushed = edit.flushed();
    if (flushed != null) {
      lines.accept(
          "  flushed "
              + flushed.position()
              + ", attachment of "
              + flushed.attachment().length()
              + " bytes");
    }
    for (VersionEdit.Removed removed : edit.removed()) {
      lines.accept("  - L" + removed.level() + " " + FileNames.table(removed.number()));
    }
    for (VersionEdit.Added added : edit.added()) {
      TableMetadata table = added.table();
      lines.accept(
          "  + L"
              + added.level()
              + " "
              + FileNames.table(table.number())
              + ", "
              + table.fileBytes()
              + " bytes, "
              + count(table.entries(), "entry", "entries")
              + ", "
              + count(table.deletions(), "deletion", "deletions")
              + ", sequences "
              + table.smallestSequence()
              + " to "
              + table.largestSequence()
              + ", keys "
              + text(table.smallest())
              + " to "
              + text(table.largest()));
      for (BlobFileUsage share : table.blobs()) {
        lines.accept(
            "    blob file "
                + FileNames.table(share.number())
                + ", "
                + share.liveBytes()
                + " of "
                + share.valueBytes()
                + " bytes");
      }
    }
  }

  private static String text(BlobReference reference) {
    return " "
        + reference.valueBytes()
        + " bytes, in slot "
        + reference.file()
        + " at "
        + reference.offset()
        + (reference.expiresAt() == 0 ? "" : ", until " + reference.expiresAt() + " ms");
  }

  /** Printable ASCII as it is, all else as {@code \xNN}. */
  private static String text(Slice key) {
    StringBuilder text = new StringBuilder("\"");
    for (byte each : key.toByteArray()) {
      if (each >= ' ' && each < 0x7f && each != '"' && each != '\\') {
        text.append((char) each);
      } else {
        text.append(String.format(Locale.ROOT, "\\x%02x", each));
      }
    }
    return text.append('"').toString();
  }

  private static String count(long number, String one, String many) {
    return number + " " + (number == 1 ? one : many);
  }
}
