package io.silkkv.engine.compaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.compaction.Compaction.Reason;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveBlobFiles;
import io.silkkv.engine.version.TableMetadata;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Keeps the number of files in proportion to the data. Tables of ascending or descending keys
 * overlap nothing, so no other rule would ever merge them, however small they are.
 *
 * <p>A job that compacts small tables takes their small neighbours and blob files along ({@link
 * #widen}). That needs no job of its own, so it also works while deeper jobs are paused. Small
 * files that no write comes near are merged in place ({@link #pick}).
 *
 * <p>A file is rewritten only together with at least half as many other bytes. Sizes therefore grow
 * geometrically, and both the small files and the rewrites of a byte are logarithmic in number.
 * Sizes count before compression, because that is the work of a rewrite. A pure function.
 */
final class SmallFiles {
  /** A file is small below this part of the target size. */
  private static final int SMALL_ONE_IN = 4;

  /** Rewriting this part of the target size costs no more than the fsyncs of another file. */
  private static final int NEGLIGIBLE_ONE_IN = 256;

  private static final int REWRITTEN_PER_BYTE = 2;

  /** As in the output of a merge, this many bytes in blob files count as one of the table. */
  private static final int REFERRED_PER_BYTE = 8;

  /** Files that a job of its own must save. */
  private static final int MIN_SAVED = 3;

  /** Small tables of one level that a job takes. */
  private static final int MAX_TABLES = 128;

  /** What the tables of a job refer to in one blob file. */
  private record Values(long file, long storedBytes, long rawBytes) {
    Values plus(Values other) {
      return new Values(file, storedBytes + other.storedBytes, rawBytes + other.rawBytes);
    }
  }

  private final CompactionContext now;
  private final Levels levels;
  private final CompactionOptions options;
  private final Set<Long> busy;
  private final LiveBlobFiles blobFiles;
  private final long smallBytes;

  SmallFiles(CompactionContext now, CompactionOptions options) {
    this.now = now;
    this.levels = now.levels();
    this.options = options;
    this.busy = now.busy();
    this.blobFiles = LiveBlobFiles.of(levels);
    this.smallBytes = options.get(EngineOption.TARGET_FILE_BYTES) / SMALL_ONE_IN;
  }

  /** The job with the small files that it should take along, if the disk has space for them. */
  Compaction widen(Compaction job) {
    if (job.isFree()
        || job.isRewrite()
        || !job.between().isEmpty()
        || !job.inputs().stream().allMatch(this::isSmall)) {
      return job;
    }
    Compaction wider = withBlobFiles(withNeighbours(job.level() == 0 ? withLevelZero(job) : job));
    return canStart(wider) ? wider : job;
  }

  /** A merge of adjacent small tables, or of the small blob files of one table. */
  Optional<Compaction> pick() {
    for (int level = Levels.LAST; level > 0; level--) {
      int first = 0;
      while (first < levels.tables(level).size()) {
        List<TableMetadata> run = runFrom(level, first);
        if (!run.isEmpty()) {
          Compaction job =
              withBlobFiles(new Compaction(levels, level, level, run, List.of(), Reason.FILES));
          int saved = run.size() - 1 + Math.max(0, job.collectedBlobs().size() - 1);
          if (saved >= MIN_SAVED && canStart(job)) {
            return Optional.of(job);
          }
        }
        first += Math.max(1, run.size());
      }
    }
    return Optional.empty();
  }

  /** Fewer files free no space, so they must not take the last of it. */
  private boolean canStart(Compaction job) {
    return job.bytes() <= now.diskSpace().bytes() && now.allows(job);
  }

  /** Adds the oldest small tables of level 0, unless much of the base level lies between them. */
  private Compaction withLevelZero(Compaction job) {
    List<TableMetadata> newestFirst = levels.tables(0);
    int from = newestFirst.size();
    long bytes = 0;
    while (from > 0
        && isSmall(newestFirst.get(from - 1))
        && bytes < options.get(EngineOption.TARGET_FILE_BYTES)) {
      from--;
      bytes += newestFirst.get(from).uncompressedBytes();
    }
    List<TableMetadata> inputs = newestFirst.subList(from, newestFirst.size());
    // They must not end up below older tables of their range.
    IntStream passed = IntStream.range(1, job.outputLevel());
    if (!inputs.containsAll(job.inputs())
        || passed.anyMatch(at -> !TableBounds.overlapping(levels, at, inputs).isEmpty())) {
      return job;
    }
    List<TableMetadata> overlapping = TableBounds.overlapping(levels, job.outputLevel(), inputs);
    return pays(
            bytes,
            Levels.uncompressedBytes(overlapping) - Levels.uncompressedBytes(job.overlapped()))
        ? new Compaction(levels, 0, job.outputLevel(), inputs, overlapping, job.reason())
        : job;
  }

  /** Adds small tables of the output level on both sides, up to half of the target size. */
  private Compaction withNeighbours(Compaction job) {
    int level = job.outputLevel();
    List<TableMetadata> tables = levels.tables(level);
    int from = Levels.firstEndingAtOrAfter(tables, job.smallest());
    int to = from + job.overlapped().size();
    Compaction wider = job;
    while (to - from < MAX_TABLES
        && size(wider.tables()) < options.get(EngineOption.TARGET_FILE_BYTES) / 2) {
      if (from > 0
          && takes(wider, tables.get(from - 1))
          && maySpan(level, tables.get(from - 1).largest(), wider.smallest())) {
        from--;
      } else if (to < tables.size()
          && takes(wider, tables.get(to))
          && maySpan(level, wider.largest(), tables.get(to).smallest())) {
        to++;
      } else {
        break;
      }
      List<TableMetadata> overlapping = tables.subList(from, to);
      wider = new Compaction(levels, job.level(), level, job.inputs(), overlapping, job.reason());
    }
    return wider;
  }

  private boolean takes(Compaction job, TableMetadata next) {
    return isSmall(next) && pays(Levels.uncompressedBytes(job.tables()), next.uncompressedBytes());
  }

  /** Collects the smallest blob files, as long as each is comparable to one that the job writes. */
  private Compaction withBlobFiles(Compaction job) {
    List<Values> smallestFirst = smallBlobFiles(job);
    long outputs = 1 + size(job.tables()) / options.get(EngineOption.TARGET_FILE_BYTES);
    long separated =
        Levels.uncompressedBytes(job.inputs().stream().filter(this::holdsLargeValues).toList());
    long bytes = separated;
    int count = 0;
    for (int i = 0;
        i < smallestFirst.size() && bytes < options.get(EngineOption.TARGET_FILE_BYTES);
        i++) {
      long next = smallestFirst.get(i).rawBytes;
      count = pays(bytes / outputs, next) ? i + 1 : count;
      bytes += next;
    }
    // Each output gets a blob file, which it may not have needed otherwise.
    return separated == 0 && count <= outputs
        ? job
        : job.collectingBlobs(
            smallestFirst.stream().limit(count).map(Values::file).collect(Collectors.toSet()));
  }

  /** Only files that the job can free, because no other table refers to them. */
  private List<Values> smallBlobFiles(Compaction job) {
    Map<Long, Values> byFile = new TreeMap<>();
    for (TableMetadata table : job.tables()) {
      smallShares(table).forEach(values -> byFile.merge(values.file, values, Values::plus));
    }
    return byFile.values().stream()
        .filter(values -> !busy.contains(values.file))
        .filter(values -> values.storedBytes == blobFiles.liveBytes(values.file))
        .sorted(Comparator.comparingLong(Values::rawBytes))
        .toList();
  }

  /** The most small tables from an index on that are worth merging into one; may be empty. */
  private List<TableMetadata> runFrom(int level, int first) {
    List<TableMetadata> tables = levels.tables(level);
    int limit = Math.min(tables.size(), first + MAX_TABLES);
    int end = first;
    long size = 0;
    long bytes = 0;
    long largest = 0;
    for (int at = first; at < limit && isSmall(tables.get(at)); at++) {
      TableMetadata next = tables.get(at);
      size += Math.max(size(next), smallShares(next).stream().mapToLong(Values::rawBytes).sum());
      if (at > first
          && (size > options.get(EngineOption.TARGET_FILE_BYTES) || !mayExtend(level, first, at))) {
        break;
      }
      bytes += next.uncompressedBytes();
      largest = Math.max(largest, next.uncompressedBytes());
      end = at == first || pays(bytes - largest, largest) ? at + 1 : end;
    }
    return tables.subList(first, end);
  }

  /** Whether a run that takes one more table can still be compacted in a bounded job. */
  private boolean mayExtend(int level, int first, int next) {
    List<TableMetadata> tables = levels.tables(level);
    return maySpan(level, tables.get(next - 1).largest(), tables.get(next).smallest())
        && Levels.bytes(below(level, tables.get(first).smallest(), tables.get(next).largest()))
            <= OutputSplitter.maxGrandparentBytes(options);
  }

  /** A table that spans a gap would later rewrite the tables that lie below the gap. */
  private boolean maySpan(int level, Slice from, Slice to) {
    return below(level, from, to).stream()
        .allMatch(table -> table.covers(from) || table.covers(to));
  }

  private List<TableMetadata> below(int level, Slice from, Slice to) {
    return level == Levels.LAST ? List.of() : levels.overlapping(level + 1, from, to);
  }

  /** Whether a job that writes some bytes anyway should rewrite more to save a file. */
  private boolean pays(long bytes, long more) {
    return more
        <= Math.max(
            REWRITTEN_PER_BYTE * bytes,
            options.get(EngineOption.TARGET_FILE_BYTES) / NEGLIGIBLE_ONE_IN);
  }

  /** False for a table that no job may take, or that was cut for its range tombstones. */
  private boolean isSmall(TableMetadata table) {
    return size(table) < smallBytes
        && !busy.contains(table.number())
        && now.flags().rangeBytes().getOrDefault(table.number(), 0L)
            <= RangeTombstones.OUTPUT_BYTES / SMALL_ONE_IN;
  }

  /** Whether most of a table goes to a blob file when it is rewritten, as after a small flush. */
  private boolean holdsLargeValues(TableMetadata table) {
    return options.get(EngineOption.BLOB_MIN_BYTES) > 0
        && table.blobs().isEmpty()
        && table.rawBytes() / Math.max(1, table.entries() - table.deletions())
            >= options.get(EngineOption.BLOB_MIN_BYTES);
  }

  /** Its shares of small blob files. A large file with few live values is the collector's. */
  private List<Values> smallShares(TableMetadata table) {
    double stored = table.storedPerRawByte();
    return table.blobs().stream()
        .filter(share -> share.valueBytes() / stored < smallBytes)
        .map(it -> new Values(it.number(), it.liveBytes(), (long) (it.liveBytes() / stored)))
        .toList();
  }

  /** What a table counts towards the target size. */
  private static long size(TableMetadata table) {
    return Math.max(table.uncompressedBytes(), table.rawBytes() / REFERRED_PER_BYTE);
  }

  private static long size(List<TableMetadata> tables) {
    return tables.stream().mapToLong(SmallFiles::size).sum();
  }
}
