package io.silkkv.engine.compaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.LookupResult;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.range.RangeDeletions;
import io.silkkv.engine.range.RangeUnion;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.sstable.BlobReadAhead;
import io.silkkv.engine.sstable.BlobReference;
import io.silkkv.engine.sstable.KeySketch;
import io.silkkv.engine.version.BlobFileUsage;
import io.silkkv.engine.version.LiveSequences;
import io.silkkv.engine.version.Overlap;
import io.silkkv.engine.version.ShadowFilter;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.TableLayout;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.version.TableOutput;
import io.silkkv.engine.version.TableStore;
import io.silkkv.engine.version.Tier;
import io.silkkv.engine.version.Version;
import io.silkkv.engine.version.VersionEdit;
import io.silkkv.engine.version.VersionSet;
import io.silkkv.engine.volume.DiskSpace;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the tables of a {@link Compaction} by the result of their merge: cuts the merge into
 * subcompactions, which know nothing of each other, and puts all that they wrote into one edit.
 *
 * <p>A job that ends early can keep what it has finished. Its outputs hold all keys up to where the
 * last of them ends; inputs that end there too are replaced, and the others go on from that key:
 * the manifest says so, and their files stay until the rest is merged. So nobody sees that the job
 * did not reach its end, and no byte of the outputs has to be written again.
 *
 * <p>Holds its inputs, and no other table, until {@link #release}: a long job keeps no file that
 * others have replaced. Immutable otherwise.
 */
final class CompactionJob {
  /**
   * Where a job works.
   *
   * @param why class of its reads and writes
   */
  record Place(
      TableStore store, VersionSet versions, IoClass why, DiskSpace.Reservation diskSpace) {}

  private final Place place;
  private final Map<Long, TableFile> tables = new HashMap<>();

  /** The blob files of the inputs, which hold them, and a share of each. */
  private final Map<Long, TableFile> blobs = new HashMap<>();

  private final Map<Long, BlobFileUsage> shares = new HashMap<>();
  private final Compaction compaction;
  private final @Nullable Slice end;
  private final CompactionOptions options;
  private final LiveSequences live;
  private final long createdSeconds;
  private final Tier tier;
  private final TableLayout layout;
  private final RangeUnion allRanges;

  /**
   * @param version holds all tables of the compaction
   * @param live views as of now: before the first entry is read
   */
  CompactionJob(
      Place place,
      Version version,
      PartialCompaction partial,
      CompactionOptions options,
      LiveSequences live) {
    this.place = place;
    this.compaction = partial.compaction();
    this.end = partial.end();
    compaction.forEach((input, level) -> hold(version.table(level, input.number()), input));
    this.options = options;
    this.live = live;
    this.createdSeconds =
        compaction.tables().stream()
            .mapToLong(TableMetadata::createdSeconds)
            .filter(seconds -> seconds > 0)
            .min()
            .orElse(0);
    this.tier = Tier.ofCompaction(compaction.shape(), compaction.level(), compaction.outputLevel());
    this.layout = place.store.layout(tier);
    this.allRanges =
        RangeUnion.of(open(compaction.tables()).stream().map(TableFile::ranges).toList());
  }

  Place place() {
    return place;
  }

  Compaction compaction() {
    return compaction;
  }

  CompactionOptions options() {
    return options;
  }

  /** Views that the merge has to think of. */
  LiveSequences live() {
    return live;
  }

  /** When the oldest data of the inputs was flushed, in seconds since 1970. */
  long createdSeconds() {
    return createdSeconds;
  }

  /** Layout of the outputs. */
  TableLayout layout() {
    return layout;
  }

  /** Where in the tree the outputs are. */
  Tier tier() {
    return tier;
  }

  /** Range deletions of all inputs. */
  RangeUnion allRanges() {
    return allRanges;
  }

  /**
   * The range tombstones that the outputs of {@code [from, to)} have to hold. The caller holds no
   * lock.
   */
  RangeDeletions keptRanges(@Nullable Slice from, @Nullable Slice to) {
    return allRanges.merged(
        from,
        to,
        (first, behind, newer, sequence) ->
            ShadowFilter.isVisible(newer, sequence, live) && needed(first, behind, sequence));
  }

  /** Whether somebody may still see what a range deletion deletes outside of this job. */
  private boolean needed(Slice from, Slice to, long sequence) {
    return compaction.outputLevel() == 0
        || !live.noneBelow(sequence)
        || compaction.shape().mayHoldDeeper(compaction.outputLevel(), from, to);
  }

  private void hold(TableFile table, TableMetadata input) {
    table.retain();
    tables.put(input.number(), table);
    blobs.putAll(table.blobs());
    input.blobs().forEach(share -> shares.put(share.number(), share));
  }

  /** Adds an entry of kind {@code REFERENCE} to an output: as it is, or with its value moved. */
  void pass(
      Slice key, long sequence, BlobReference reference, BlobReadAhead reads, TableOutput output) {
    TableFile file = Objects.requireNonNull(blobs.get(reference.file()));
    if (compaction.collectedBlobs().contains(reference.file())) {
      Slice value = reads.value(file.reader(), key, reference);
      LookupResult put = LookupResult.put(sequence, value, reference.expiresAt());
      output.add(key, sequence, put.kind(), put.value());
    } else {
      BlobFileUsage share = Objects.requireNonNull(shares.get(reference.file()));
      output.refer(key, sequence, reference, file, share);
    }
  }

  /** The {@link Overlap} of an output that begins at a key; null for the first. */
  Map<Path, Double> overlapFrom(@Nullable Slice key) {
    long bytes =
        compaction.outputLevel() == 0
            ? Long.MAX_VALUE
            : options.get(EngineOption.TARGET_FILE_BYTES);
    return Overlap.ofOutput(place.versions.durable().version(), tables.values(), key, bytes);
  }

  /** Needs its inputs no more. */
  void release() {
    tables.values().forEach(TableFile::release);
  }

  /** The open tables of some of the inputs. */
  List<TableFile> open(List<TableMetadata> inputs) {
    return inputs.stream().map(input -> table(input.number())).toList();
  }

  private TableFile table(long number) {
    TableFile table = tables.get(number);
    if (table == null) {
      throw new IllegalArgumentException("table " + number + " is no input");
    }
    return table;
  }

  /** Whether the tables just change their level, or go: nothing is read or written. */
  boolean isMove() {
    if (compaction.isFree()) {
      return true;
    }
    // A table that should be compressed otherwise where it goes is rewritten there.
    return compaction.isMove(OutputSplitter.maxGrandparentBytes(options))
        && open(compaction.inputs()).stream().allMatch(table -> place.store.fits(table, tier));
  }

  /** Whether one table could be an output as it is, if it overlapped no other. */
  boolean canMove(TableFile table) {
    return compaction.canMove(table.metadata(), OutputSplitter.maxGrandparentBytes(options))
        && place.store.fits(table, tier);
  }

  /** The merge, cut into parts that can run at the same time; in key order. */
  List<Subcompaction> parts() {
    List<Subcompaction> parts = new ArrayList<>();
    Slice from = null;
    for (Slice border : borders()) {
      parts.add(new Subcompaction(this, from, border));
      from = border;
    }
    parts.add(new Subcompaction(this, from, end));
    return parts;
  }

  /**
   * Keys that cut what goes from level 0 to the base level into parts of about the same size: each
   * partition of an index stands for about the same number of bytes. A deep job is not cut, because
   * it may have to end early.
   */
  private List<Slice> borders() {
    boolean cut =
        place.why != IoClass.DEEP
            && compaction.level() == 0
            && compaction.outputLevel() > 0
            && end == null;
    long max =
        Math.min(
            options.get(EngineOption.MAX_SUB_JOBS),
            compaction.bytes() / options.get(EngineOption.TARGET_FILE_BYTES));
    if (!cut || max < 2) {
      return List.of();
    }
    List<Slice> ends =
        Stream.concat(open(compaction.inputs()).stream(), open(compaction.overlapped()).stream())
            .flatMap(table -> table.reader().partitionEnds().stream())
            .sorted()
            .toList();
    List<Slice> borders = new ArrayList<>();
    for (int i = 1; i < max; i++) {
      Slice border = outsideIngested(ends.get((int) (ends.size() * (long) i / max)));
      if (borders.isEmpty() || borders.getLast().compareTo(border) < 0) {
        borders.add(border);
      }
    }
    return borders;
  }

  /** A border within an ingested table would keep it from staying {@link ReusedTables reusable}. */
  private Slice outsideIngested(Slice border) {
    return open(compaction.tables()).stream()
        .filter(table -> table.reader().isForIngest() && table.metadata().covers(border))
        .map(table -> table.metadata().smallest())
        .findFirst()
        .orElse(border);
  }

  /** Moves the tables to their new level, unless they are all deleted. */
  void move(Consumer<Version> install) {
    place.versions.apply(
        VersionEdit.replace(
            removed(),
            compaction.inputs().stream()
                .filter(table -> compaction.reason() != Compaction.Reason.COVERED)
                .map(table -> new VersionEdit.Added(compaction.outputLevel(), table))
                .toList()),
        List.of(),
        install);
  }

  /**
   * Replaces the inputs by the outputs, all of which are finished. These belong to the tree
   * afterwards; their first references are given back, also when this fails.
   *
   * @param install publishes the version that holds the result
   */
  void commit(List<TableFile> outputs, Consumer<Version> install) {
    if (end != null) {
      commitBefore(end, outputs, install);
      return;
    }
    try {
      List<KeySketch> sketches = OverlapWait.sketches(tables.values());
      if (compaction.outputLevel() == 0 && sketches.size() == tables.size()) {
        outputs.forEach(output -> output.keep(KeySketch.union(sketches)));
      }
      apply(removed(), added(outputs), outputs, install);
    } finally {
      outputs.forEach(TableFile::release);
    }
  }

  /** {@link #commit} of a job that has merged everything before a key and stops there. */
  void commitBefore(Slice key, List<TableFile> outputs, Consumer<Version> install) {
    List<VersionEdit.Removed> removed = new ArrayList<>();
    List<VersionEdit.Added> added = new ArrayList<>(added(outputs));
    List<TableFile> opened = new ArrayList<>(outputs);
    try {
      for (VersionEdit.Removed input : removed()) {
        TableFile table = table(input.number());
        if (table.metadata().endsBefore(key)) {
          removed.add(input);
        } else if (table.metadata().smallest().compareTo(key) < 0) {
          TableFile rest = table.from(key);
          opened.add(rest);
          removed.add(input);
          added.add(new VersionEdit.Added(input.level(), rest.metadata()));
        }
      }
      apply(removed, added, opened, install);
    } finally {
      opened.forEach(TableFile::release);
    }
  }

  private void apply(
      List<VersionEdit.Removed> removed,
      List<VersionEdit.Added> added,
      List<TableFile> opened,
      Consumer<Version> install) {
    if (!opened.isEmpty()) {
      place.store.syncNames();
    }
    place.versions.apply(VersionEdit.replace(removed, added), opened, install);
  }

  private List<VersionEdit.Removed> removed() {
    List<VersionEdit.Removed> removed = new ArrayList<>();
    compaction.forEach((table, at) -> removed.add(new VersionEdit.Removed(at, table.number())));
    return removed;
  }

  private List<VersionEdit.Added> added(List<TableFile> outputs) {
    return outputs.stream()
        .map(output -> new VersionEdit.Added(compaction.outputLevel(), output.metadata()))
        .toList();
  }

  /** The input or blob file that an error names; null when it is none of them. */
  @Nullable TableMetadata input(String file) {
    return Stream.concat(tables.values().stream(), blobs.values().stream())
        .filter(table -> table.path().toString().equals(file))
        .map(TableFile::metadata)
        .findFirst()
        .orElse(null);
  }
}
