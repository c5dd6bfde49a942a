package io.silkkv.engine.compaction;

import io.silkkv.engine.api.EngineStats.Written;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.ValueKind;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.iterator.MergingIterator;
import io.silkkv.engine.range.RangeDeletions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.sstable.BlobReadAhead;
import io.silkkv.engine.sstable.BlobReference;
import io.silkkv.engine.version.LevelIterator;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveSequences;
import io.silkkv.engine.version.ShadowFilter;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.version.TableOutput;
import io.silkkv.engine.version.TableStore;
import io.silkkv.engine.version.Tier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A subcompaction: the part of a {@link CompactionJob} that merges the keys of one range. Drops
 * versions that no reader can see, and a deletion once nobody can see what it deletes: no view
 * reads below it, and no deeper level can hold its key. The same for deletions of ranges, of which
 * each output holds the part between its first key and that of the next.
 *
 * <p>On the last level, sequences become 0 when the owner does not ask for versions of keys: of a
 * version that every view sees and that has nothing below it, no comparison needs one, and a column
 * of zeros takes no space after compression.
 *
 * <p>Used once, by one thread.
 */
final class Subcompaction {
  /** Before every version of a key. */
  private static final long NEWEST = Long.MAX_VALUE;

  /** Between two checks of the free space. */
  private static final long REPORT_BYTES = 256 << 10;

  /**
   * So many bytes that stay in their blob files count as one towards the size of an output. The
   * table is cheap to write, but collecting all that it refers to must remain a bounded job.
   */
  private static final int INHERITED_PER_BYTE = 8;

  private final CompactionJob job;
  private final BlobReadAhead blobReads;
  private final Compaction compaction;
  private final TableStore store;
  private final LiveSequences live;
  private final @Nullable Slice from;
  private final @Nullable Slice to;
  private final OutputSplitter cuts;
  private final boolean zeroes;

  /** The range tombstones that the outputs hold; set when the merge begins. */
  private RangeDeletions ranges = RangeDeletions.NONE;

  /** Keys before which an output has enough range deletions, in order. */
  private final Deque<Slice> rangeCuts = new ArrayDeque<>();

  private final List<TableFile> outputs = new ArrayList<>();

  /** Inputs that become outputs when the merge has passed them, in key order. */
  private final Deque<TableFile> reused = new ArrayDeque<>();

  /** The reused tables that it has passed; each with a reference. */
  private final List<TableFile> passed = new ArrayList<>();

  private @Nullable TableOutput writer;

  /** From where on no output holds the range deletions yet. */
  private @Nullable Slice rangesFrom;

  private boolean finished;

  /** Of the open output, what the reservation knows of. */
  private long reportedBytes;

  /** Entries seen so far. Also tells whoever holds the thread up whether it moves on. */
  private final AtomicLong entries = new AtomicLong();

  private final EntryOrigins origins = new EntryOrigins();

  /**
   * @param from first key; null for the beginning
   * @param to first key after the range; null for the end
   */
  Subcompaction(CompactionJob job, @Nullable Slice from, @Nullable Slice to) {
    this.job = job;
    this.blobReads = new BlobReadAhead(job.place().why());
    this.compaction = job.compaction();
    this.store = job.place().store();
    this.live = job.live();
    this.from = from;
    this.to = to;
    this.cuts = new OutputSplitter(compaction, from, job.options());
    this.rangesFrom = from;
    this.zeroes =
        !job.options().get(EngineOption.KEY_VERSIONS)
            && job.tier() == Tier.LAST
            && compaction.outputLevel() > 0;
  }

  /** What it has finished so far; each with a reference of the caller. */
  List<TableFile> outputs() {
    return Stream.concat(outputs.stream(), passed.stream()).toList();
  }

  /** Whether all keys of its range are in the outputs. */
  boolean isFinished() {
    return finished;
  }

  /** Entries seen so far. For any thread. */
  long entriesSeen() {
    return entries.get();
  }

  /** Bytes that it wrote, by where they came from. */
  Written written() {
    long bytes = outputs.stream().mapToLong(output -> output.metadata().writtenBytes()).sum();
    return origins.scaledTo(bytes);
  }

  /**
   * Merges.
   *
   * @param stopped asked for every entry; the merge ends soon after it turns true
   * @throws io.silkkv.engine.api.EngineException when an input is damaged, or a file could not be
   *     written
   */
  void run(BooleanSupplier stopped) {
    ranges = job.keptRanges(from, to);
    rangeCuts.addAll(ranges.cuts(new OutputSplitter(compaction, from, job.options())::beforeRange));
    Deque<TableMetadata> below = boundariesInRanges();
    ShadowFilter shadows = new ShadowFilter(live, job.allRanges());
    reused.addAll(ReusedTables.of(job, from, to));
    List<InternalIterator> inputs = inputs();
    int lower = compaction.isRewrite() ? 0 : inputs.size() - (hasLower() ? 1 : 0);
    try (MergingIterator all = new MergingIterator(inputs)) {
      for (seekToFirst(all); all.valid() && isInside(all.key()); all.next()) {
        if (stopped.getAsBoolean()) {
          return;
        }
        entries.setRelease(entries.getPlain() + 1);
        passReused(all.key());
        addBoundaries(below, all.key());
        cutRangesUpTo(all.key());
        boolean hidden = shadows.hides(all.key(), all.sequence());
        origins.entry(shadows.sameKeyAsBefore(), all.child() >= lower);
        if (!hidden && !isDeadDeletion(all)) {
          add(all, shadows.sameKeyAsBefore());
        }
      }
    }
    passReused(null);
    addBoundaries(below, null);
    cutRangesUpTo(null);
    if (writer != null || !ranges.within(rangesFrom, null).isEmpty()) {
      finishOutput(output(), null);
    }
    finished = true;
  }

  /**
   * @param before null for all that are left
   */
  private void passReused(@Nullable Slice before) {
    while (!reused.isEmpty()
        && (before == null || reused.getFirst().metadata().endsBefore(before))) {
      rangesFrom = before == null ? null : before.copy();
      if (writer != null) {
        finishOutput(writer, rangesFrom);
      }
      TableFile table = reused.removeFirst();
      passed.add(table.from(table.metadata().smallest()));
    }
  }

  private void add(MergingIterator all, boolean sameKey) {
    if (!sameKey) {
      finishFullOutput(all.key());
    }
    long sequence = isZeroed(all, all.sequence()) ? 0 : all.sequence();
    Slice value = all.value();
    if (all.kind() == ValueKind.REFERENCE) {
      job.pass(all.key(), sequence, BlobReference.decode(value), blobReads, output());
    } else {
      output().add(all.key(), sequence, all.kind(), value);
    }
    origins.kept(all.key().length() + value.length());
    long bytes = output().writtenBytes();
    if (bytes - reportedBytes >= REPORT_BYTES) {
      report(bytes);
    }
  }

  private void report(long outputBytes) {
    job.place().diskSpace().wrote(Math.max(0, outputBytes - reportedBytes));
    reportedBytes = outputBytes;
  }

  private void seekToFirst(MergingIterator all) {
    if (from == null) {
      all.seekToFirst();
    } else {
      all.seek(from, NEWEST);
    }
  }

  private boolean isInside(Slice key) {
    return to == null || key.compareTo(to) < 0;
  }

  /** A range deletion that stays would delete it when it has no sequence any more. */
  private boolean isZeroed(MergingIterator all, long sequence) {
    boolean standsAlone =
        switch (all.kind()) {
          case PUT, EXPIRING, REFERENCE -> true;
          case DELETE -> false;
        };
    return zeroes
        && standsAlone
        && live.noneBelow(sequence)
        && (ranges.isEmpty() || ranges.newestOf(all.key(), Long.MAX_VALUE) == 0);
  }

  /** No edit names what was written, and none will. */
  void abandon() {
    abandonOpenOutput();
    outputs.forEach(store::discard);
    outputs.clear();
    passed.forEach(TableFile::release);
    passed.clear();
  }

  /**
   * Gives up what is not finished.
   *
   * @return the key before which everything is in the outputs; null when there are none
   */
  @Nullable Slice keepFinished() {
    abandonOpenOutput();
    return outputs().isEmpty() ? null : rangesFrom;
  }

  private void abandonOpenOutput() {
    if (writer != null) {
      writer.abandon();
      writer = null;
    }
  }

  /** Tables of the level below the output that begin within a range that is deleted. */
  private Deque<TableMetadata> boundariesInRanges() {
    Deque<TableMetadata> boundaries = new ArrayDeque<>();
    int level = compaction.outputLevel() + 1;
    if (compaction.outputLevel() > 0 && level < Levels.COUNT && !ranges.isEmpty()) {
      for (TableMetadata table :
          compaction.shape().overlapping(level, ranges.start(), ranges.end())) {
        if (ranges.newestOf(table.smallest(), Long.MAX_VALUE) > 0) {
          boundaries.add(table);
        }
      }
    }
    return boundaries;
  }

  /**
   * Adds a deletion where a table of the level below begins, up to a key, so that an output can end
   * there: one range may span all of that level, and an output with all of it a huge next job.
   *
   * @param before null for all that are left
   */
  private void addBoundaries(Deque<TableMetadata> below, @Nullable Slice before) {
    while (!below.isEmpty()
        && (before == null || below.getFirst().smallest().compareTo(before) < 0)) {
      Slice key = below.removeFirst().smallest();
      cutRangesUpTo(key);
      finishFullOutput(key);
      output().add(key, ranges.newestOf(key, Long.MAX_VALUE), ValueKind.DELETE, Slice.EMPTY);
    }
    if (before != null && !below.isEmpty() && below.getFirst().smallest().equals(before)) {
      // An entry of that key is at hand: the output can end there too.
      below.removeFirst();
    }
  }

  /**
   * Ends the outputs that are full of range deletions before a key is added.
   *
   * @param key null for all that are left
   */
  private void cutRangesUpTo(@Nullable Slice key) {
    while (!rangeCuts.isEmpty() && (key == null || rangeCuts.getFirst().compareTo(key) <= 0)) {
      Slice cut = rangeCuts.removeFirst();
      // Empty when an output has just ended there for its entries.
      if (!ranges.within(rangesFrom, cut).isEmpty()) {
        finishOutput(output(), cut);
      }
    }
  }

  /** The tables to read, those that are merged with in one run at the end. */
  private List<InternalIterator> inputs() {
    List<InternalIterator> inputs = new ArrayList<>();
    List<TableMetadata> upper = read(compaction.inputs());
    if (compaction.level() == 0) {
      job.open(upper).forEach(file -> inputs.add(file.iterator(job.place().why(), false)));
    } else if (!upper.isEmpty()) {
      inputs.add(sorted(upper));
    }
    for (List<TableMetadata> run : compaction.between()) {
      if (!read(run).isEmpty()) {
        inputs.add(sorted(read(run)));
      }
    }
    if (hasLower()) {
      inputs.add(sorted(read(compaction.overlapped())));
    }
    return inputs;
  }

  private boolean hasLower() {
    return !read(compaction.overlapped()).isEmpty();
  }

  /**
   * The tables that overlap the range, unless they are reused or range tombstones hide all their
   * keys.
   */
  private List<TableMetadata> read(List<TableMetadata> tables) {
    return tables.stream()
        .filter(table -> from == null || !table.endsBefore(from))
        .filter(table -> to == null || table.smallest().compareTo(to) < 0)
        .filter(table -> !RangeTombstones.cover(table, job.allRanges(), live))
        .filter(
            table -> reused.stream().noneMatch(file -> file.metadata().number() == table.number()))
        .toList();
  }

  private InternalIterator sorted(List<TableMetadata> tables) {
    return new LevelIterator(tables, job.open(tables), job.place().why(), false);
  }

  /** The older versions of its key in the inputs are hidden by it, so they go with it. */
  private boolean isDeadDeletion(MergingIterator all) {
    // A merge within level 0 leaves older tables beside its result.
    return compaction.outputLevel() > 0
        && all.kind().isTombstone()
        && live.noneBelow(all.sequence())
        && !compaction.shape().mayHoldDeeper(compaction.outputLevel(), all.key());
  }

  private TableOutput output() {
    TableOutput current = writer;
    if (current == null) {
      current =
          new TableOutput(
              store,
              job.place().versions()::newFileNumber,
              job.layout(),
              job.place().why(),
              () -> job.overlapFrom(rangesFrom));
      writer = current;
    }
    return current;
  }

  /** Ends the output at hand before a key, if it should. */
  private void finishFullOutput(Slice next) {
    TableOutput current = writer;
    long bytes =
        current == null
            ? 0
            : current.writtenBytes() + current.inheritedBytes() / INHERITED_PER_BYTE;
    if (cuts.before(next, bytes) && current != null) {
      finishOutput(current, next.copy());
    }
  }

  /**
   * @param next first key of the output after it; null when there is none
   */
  private void finishOutput(TableOutput full, @Nullable Slice next) {
    RangeDeletions own = ranges.within(rangesFrom, next);
    long covered = compaction.shape().bytesCovered(compaction.outputLevel(), own);
    outputs.add(full.finish(own, covered, job.createdSeconds()));
    report(outputs.getLast().metadata().writtenBytes());
    reportedBytes = 0;
    rangesFrom = next;
    writer = null;
  }
}
