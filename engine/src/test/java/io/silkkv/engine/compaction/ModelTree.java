package io.silkkv.engine.compaction;

import io.silkkv.engine.api.EngineStats.Written;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.BlobFileUsage;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveBlobFiles;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.version.VersionEdit;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The tables of one shard of a {@link NodeModel}, without files. Nothing is compressed. */
final class ModelTree {
  private static final int ENTRY_BYTES = 1 << 10;

  /** A tombstone, or a reference to a large value, takes this part of what it stands for. */
  private static final int KEY_ONE_IN = 64;

  enum Kind {
    PUT,
    LARGE,
    DELETE
  }

  /**
   * One key, which stands for entries of a KiB, so that a hundred gigabytes take seconds.
   *
   * @param bytes of their values; for a deletion, of those that it deletes
   * @param blob the number of the file that holds a large value; 0 before the flush
   */
  record Cell(int key, Kind kind, long bytes, long blob) {
    long tableBytes() {
      return kind == Kind.PUT ? bytes : Math.max(1, bytes / KEY_ONE_IN);
    }

    long putBytes() {
      return kind == Kind.DELETE ? tableBytes() : bytes;
    }

    long entries() {
      return Math.max(1, bytes / ENTRY_BYTES);
    }
  }

  /** What a job reads, where its keys come from, and the tables that it writes, in key order. */
  record Merged(long readBytes, long readEntries, Written origins, List<TableMetadata> outputs) {
    long writtenBytes() {
      return outputs.stream().mapToLong(TableMetadata::writtenBytes).sum();
    }
  }

  private final CompactionOptions options;
  private final Map<Long, List<Cell>> contents = new HashMap<>();
  private final Map<Long, Long> blobBytes = new HashMap<>();
  private final Set<Long> partial = new HashSet<>();
  private Levels levels = Levels.EMPTY;
  private long diskBytes;
  private long lastNumber;

  /** A tree with everything on its last level. */
  ModelTree(CompactionOptions options, Collection<Cell> cells) {
    this.options = options;
    apply(
        List.of(),
        added(Levels.LAST, write(cells, options.get(EngineOption.TARGET_FILE_BYTES), 0)));
  }

  Levels levels() {
    return levels;
  }

  long diskBytes() {
    return diskBytes;
  }

  /** The runs whose first keys a job has merged. */
  Set<Long> begun() {
    Set<Long> begun = new HashSet<>();
    levels.tables(0).forEach(run -> begun.add(run.number()));
    begun.retainAll(partial);
    return begun;
  }

  void flush(Collection<Cell> cells) {
    apply(List.of(), added(0, write(cells, Long.MAX_VALUE, lastNumber + 1)));
  }

  /** See {@link PartialCompaction.Sizes}. */
  long bytesBefore(TableMetadata table, @Nullable Slice end) {
    return cells(table, end).stream().mapToLong(Cell::tableBytes).sum();
  }

  private List<Cell> cells(TableMetadata table, @Nullable Slice end) {
    int from = number(table.smallest());
    long to = end == null ? Long.MAX_VALUE : number(end);
    return contents.get(table.number()).stream()
        .filter(cell -> cell.key >= from && cell.key < to)
        .toList();
  }

  boolean isMove(Compaction job) {
    return job.isFree() || job.isMove(OutputSplitter.maxGrandparentBytes(options));
  }

  /** Works out a job, up to a key. The tree stays as it is. */
  Merged merge(Compaction job, @Nullable Slice end) {
    if (isMove(job)) {
      return new Merged(0, 0, Written.NONE, List.of());
    }
    var newest = new TreeMap<Integer, Cell>();
    long read = 0;
    long entries = 0;
    long copied = 0;
    long updated = 0;
    for (TableMetadata table : job.tables()) {
      boolean below = !job.inputs().contains(table);
      for (Cell cell : cells(table, end)) {
        read += cell.tableBytes();
        entries += cell.entries();
        boolean replaced = newest.putIfAbsent(cell.key, cell) != null;
        copied += below && !replaced ? 1 : 0;
        updated += below && replaced ? 1 : 0;
      }
    }
    List<Cell> kept = new ArrayList<>();
    for (Cell cell : newest.values()) {
      if (job.collectedBlobs().contains(cell.blob)) {
        read += cell.bytes;
        kept.add(new Cell(cell.key, cell.kind, cell.bytes, 0));
      } else if (cell.kind != Kind.DELETE
          || job.outputLevel() == 0
          || job.shape().mayHoldDeeper(job.outputLevel(), key(cell.key))) {
        kept.add(cell);
      }
    }
    boolean single = job.outputLevel() == 0 || job.reason() == Compaction.Reason.FILES;
    long sequence = job.inputs().get(0).largestSequence();
    return new Merged(
        read,
        entries,
        new Written(1, Math.max(0, newest.size() - updated - copied), updated, copied),
        write(
            kept, single ? Long.MAX_VALUE : options.get(EngineOption.TARGET_FILE_BYTES), sequence));
  }

  /**
   * Replaces a job's inputs by its outputs.
   *
   * @param end the key before which it has stopped; null if it is through
   */
  void commit(Compaction job, List<TableMetadata> outputs, @Nullable Slice end) {
    List<VersionEdit.Removed> removed = new ArrayList<>();
    List<VersionEdit.Added> added = added(job.outputLevel(), isMove(job) ? job.inputs() : outputs);
    for (TableMetadata table : job.tables()) {
      int level = 0;
      while (!levels.overlapping(level, table.smallest(), table.largest()).contains(table)) {
        level++;
      }
      if (end == null || table.endsBefore(end)) {
        removed.add(new VersionEdit.Removed(level, table.number()));
        if (!isMove(job)) {
          contents.remove(table.number());
        }
      } else if (table.smallest().compareTo(end) < 0) {
        removed.add(new VersionEdit.Removed(level, table.number()));
        added.add(new VersionEdit.Added(level, from(table, end)));
        partial.add(table.number());
      }
    }
    apply(removed, added);
  }

  private void apply(List<VersionEdit.Removed> removed, List<VersionEdit.Added> added) {
    levels = levels.apply(VersionEdit.replace(removed, added));
    diskBytes = levels.tableBytes() + LiveBlobFiles.of(levels).fileBytes();
  }

  private static List<VersionEdit.Added> added(int level, List<TableMetadata> tables) {
    return new ArrayList<>(
        tables.stream().map(each -> new VersionEdit.Added(level, each)).toList());
  }

  private List<TableMetadata> write(Collection<Cell> sorted, long targetBytes, long sequence) {
    List<TableMetadata> tables = new ArrayList<>();
    List<Cell> open = new ArrayList<>();
    long bytes = 0;
    for (Cell cell : sorted) {
      open.add(cell);
      // As in a real merge, values that stay in their blob files count for an eighth.
      bytes += cell.blob == 0 ? cell.putBytes() : cell.bytes / 8;
      if (bytes >= targetBytes) {
        tables.add(table(open, sequence));
        open.clear();
        bytes = 0;
      }
    }
    if (!open.isEmpty()) {
      tables.add(table(open, sequence));
    }
    return tables;
  }

  private TableMetadata table(List<Cell> written, long sequence) {
    long number = ++lastNumber;
    long ownBlob = ++lastNumber;
    List<Cell> cells = new ArrayList<>();
    var referred = new TreeMap<Long, Long>();
    for (Cell cell : written) {
      long blob = cell.kind == Kind.LARGE && cell.blob == 0 ? ownBlob : cell.blob;
      cells.add(new Cell(cell.key, cell.kind, cell.bytes, blob));
      if (blob > 0) {
        referred.merge(blob, cell.bytes, Long::sum);
      }
    }
    contents.put(number, cells);
    if (referred.containsKey(ownBlob)) {
      blobBytes.put(ownBlob, referred.get(ownBlob));
    }
    List<BlobFileUsage> shares = new ArrayList<>();
    referred.forEach((blob, live) ->
        shares.add(new BlobFileUsage(blob, blobBytes.get(blob), blobBytes.get(blob), live)));
    return new TableMetadata(
        number,
        cells.stream().mapToLong(Cell::tableBytes).sum(),
        cells.stream().mapToLong(Cell::entries).sum(),
        cells.stream().filter(cell -> cell.kind == Kind.DELETE).mapToLong(Cell::entries).sum(),
        sequence,
        sequence,
        key(cells.get(0).key),
        key(cells.getLast().key),
        0,
        cells.stream().mapToLong(Cell::putBytes).sum(),
        TableMetadata.Ranges.NONE,
        shares);
  }

  /** Its statistics stay those of the whole file. */
  private static TableMetadata from(TableMetadata table, Slice key) {
    return new TableMetadata(
        table.number(),
        table.fileBytes(),
        table.entries(),
        table.deletions(),
        table.smallestSequence(),
        table.largestSequence(),
        key,
        table.largest(),
        0,
        table.rawBytes(),
        table.ranges(),
        table.blobs());
  }

  private static Slice key(int number) {
    return Slice.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
  }

  private static int number(Slice key) {
    return ByteBuffer.wrap(key.toByteArray()).getInt();
  }
}
