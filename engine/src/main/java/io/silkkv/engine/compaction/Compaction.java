package io.silkkv.engine.compaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.version.BlobFileUsage;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableMetadata;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.ObjIntConsumer;

/**
 * One compaction: its input tables and its output level. The output goes into a deeper level, or
 * back to the same one (a merge within level 0, or a table of the last level that is written anew
 * without its deletions).
 *
 * @param shape the tree for which this was picked
 * @param level where the inputs are
 * @param outputLevel where the result goes
 * @param inputs tables of {@code level}
 * @param between tables of each level between those two, or no lists at all
 * @param overlapped tables of a deeper output level whose range the inputs overlap; merged with
 *     them
 * @param reason why it was picked
 * @param collectedBlobs numbers of the blob files whose values move to new ones
 */
public record Compaction(
    Levels shape,
    int level,
    int outputLevel,
    List<TableMetadata> inputs,
    List<List<TableMetadata>> between,
    List<TableMetadata> overlapped,
    Reason reason,
    Set<Long> collectedBlobs) {

  /** What makes a compaction worth its cost. */
  public enum Reason {
    /** The level has more tables or bytes than it should. */
    SIZE,
    /** The base level is so large that it makes each job of level 0 expensive. */
    BASE,
    /** Too many tables on level 0, and the base level cannot or should not take them yet. */
    L0_COUNT,
    /** The tombstones of a table are many, or its entries may hide much. */
    TOMBSTONES,
    /** A trim or a purge of range tombstones waits for it. */
    RANGES,
    /** A table holds old data. */
    AGE,
    /** Nothing is written, and the levels above the deepest one hold too much of the data. */
    SPACE,
    /** Tables of a run have nothing right below them, and free their level for the next run. */
    SINK,
    /** Range tombstones have deleted all keys of the tables, so they go without a successor. */
    COVERED,
    /** Blob files are mostly garbage, or a table refers to too many. */
    BLOBS,
    /** Adjacent tables, or the blob files of one, are {@link SmallFiles small}. */
    FILES
  }

  public Compaction {
    inputs = List.copyOf(inputs);
    between = between.stream().map(List::copyOf).toList();
    overlapped = List.copyOf(overlapped);
    collectedBlobs = Set.copyOf(collectedBlobs);
    if (inputs.isEmpty()) {
      throw new IllegalArgumentException("a compaction needs a table to start from");
    }
  }

  /** A compaction of at most two levels. */
  public Compaction(
      Levels shape,
      int level,
      int outputLevel,
      List<TableMetadata> inputs,
      List<TableMetadata> overlapped,
      Reason reason) {
    this(shape, level, outputLevel, inputs, List.of(), overlapped, reason, Set.of());
  }

  /** Merges tables with what they overlap on the next level. Those of the last level stay there. */
  static Compaction toNextLevel(
      Levels shape, int level, List<TableMetadata> inputs, Reason reason) {
    return level == Levels.LAST
        ? new Compaction(shape, level, level, inputs, List.of(), reason)
        : new Compaction(
            shape,
            level,
            level + 1,
            inputs,
            TableBounds.overlapping(shape, level + 1, inputs),
            reason);
  }

  /** Merges tables of level 0 with all that they overlap on the way to the last level. */
  static Compaction toLastLevel(Levels shape, List<TableMetadata> inputs, Reason reason) {
    List<TableMetadata> taken = new ArrayList<>(inputs);
    List<List<TableMetadata>> overlapping = new ArrayList<>();
    for (int level = 1; level < Levels.COUNT; level++) {
      overlapping.add(TableBounds.overlapping(shape, level, taken));
      taken.addAll(overlapping.get(level - 1));
    }
    List<TableMetadata> last = overlapping.remove(Levels.LAST - 1);
    boolean direct = overlapping.stream().allMatch(List::isEmpty);
    return new Compaction(
        shape, 0, Levels.LAST, inputs, direct ? List.of() : overlapping, last, reason, Set.of());
  }

  /** This job, extended to move the values out of some blob files. */
  Compaction collectingBlobs(Set<Long> files) {
    return new Compaction(shape, level, outputLevel, inputs, between, overlapped, reason, files);
  }

  Compaction because(Reason other) {
    return new Compaction(
        shape, level, outputLevel, inputs, between, overlapped, other, collectedBlobs);
  }

  /** Whether the result goes back to the level of the inputs. */
  boolean isRewrite() {
    return level == outputLevel;
  }

  /** Whether it is only an edit of the manifest, whatever its tables hold. */
  boolean isFree() {
    return reason == Reason.SINK || reason == Reason.COVERED;
  }

  /**
   * With one input only: the oldest of level 0, or else the first. A merge of runs is not narrowed.
   */
  Compaction narrowed() {
    if (inputs.size() == 1 || (level > 0 && !between.isEmpty())) {
      return this;
    }
    TableMetadata one = inputs.get(level == 0 ? inputs.size() - 1 : 0);
    if (!between.isEmpty()) {
      return toLastLevel(shape, List.of(one), reason);
    }
    List<TableMetadata> overlapping =
        overlapped.stream().filter(t -> t.overlaps(one.smallest(), one.largest())).toList();
    return new Compaction(shape, level, outputLevel, List.of(one), overlapping, reason);
  }

  /** Passes each of its tables with its level, from the top. */
  void forEach(ObjIntConsumer<TableMetadata> action) {
    inputs.forEach(table -> action.accept(table, level));
    for (int i = 0; i < between.size(); i++) {
      for (TableMetadata table : between.get(i)) {
        action.accept(table, level + 1 + i);
      }
    }
    overlapped.forEach(table -> action.accept(table, outputLevel));
  }

  /** Tables of all its levels. */
  List<TableMetadata> tables() {
    List<TableMetadata> all = new ArrayList<>();
    forEach((table, at) -> all.add(table));
    return all;
  }

  /** The tables that the inputs are merged with. */
  List<TableMetadata> rewritten() {
    List<TableMetadata> all = tables();
    return all.subList(inputs.size(), all.size());
  }

  /** Numbers of all its tables. */
  List<Long> numbers() {
    return tables().stream().map(TableMetadata::number).toList();
  }

  /** The bytes that it reads and writes at most, before compression. */
  long cost() {
    List<TableMetadata> all = tables();
    return isFree() ? 0 : 2 * (Levels.uncompressedBytes(all) + bytes() - Levels.bytes(all));
  }

  /** Whether two jobs cannot run at the same time. */
  boolean conflictsWith(Compaction other) {
    return outputsMayOverlap(other)
        || !Collections.disjoint(Set.copyOf(numbers()), other.numbers());
  }

  /** The size of its tables, and that of the values that move. */
  long bytes() {
    return Levels.bytes(tables())
        + tables().stream()
            .flatMap(table -> table.blobs().stream())
            .filter(share -> collectedBlobs.contains(share.number()))
            .mapToLong(BlobFileUsage::liveBytes)
            .sum();
  }

  /** The first key that the result may have. */
  Slice smallest() {
    return TableBounds.smallest(tables());
  }

  /** The last key that the result may have. */
  Slice largest() {
    return TableBounds.largest(tables());
  }

  /** Whether two jobs at the same time could put overlapping tables on one level. */
  boolean outputsMayOverlap(Compaction other) {
    return outputLevel == other.outputLevel
        && outputLevel > 0
        && smallest().compareTo(other.largest()) <= 0
        && largest().compareTo(other.smallest()) >= 0;
  }

  /**
   * Whether it is a trivial move, which rewrites nothing: the tables overlap nothing on the output
   * level and little on the level below it, and no tombstone could be dropped.
   *
   * @param maxGrandparentBytes bytes of the level below the output that a table may overlap
   */
  boolean isMove(long maxGrandparentBytes) {
    return outputLevel != level
        && tables().size() == inputs.size()
        && (level > 0 || inputs.size() == 1)
        && inputs.stream().allMatch(table -> canMove(table, maxGrandparentBytes));
  }

  boolean canMove(TableMetadata table, long maxGrandparentBytes) {
    boolean keepsDeletions =
        !table.hasDeletions()
            || shape.mayHoldDeeper(outputLevel, table.smallest(), table.largest());
    return keepsDeletions
        && (outputLevel == Levels.LAST
            || Levels.bytes(shape.overlapping(outputLevel + 1, table.smallest(), table.largest()))
                <= maxGrandparentBytes);
  }
}
