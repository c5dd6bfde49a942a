package io.silkkv.engine.compaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableMetadata;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits the output of a compaction into tables: at the target size, and earlier to limit a table's
 * overlap with the next level, which bounds the cost of compacting it later. A table that is more
 * than half full also ends where one of the next level ends, so that the two do not overlap by a
 * few keys. Not thread-safe; asked in key order.
 */
final class OutputSplitter {
  /** How many bytes of the level below an output table may overlap, in table sizes. */
  private static final int MAX_GRANDPARENT_TABLES = 10;

  private final List<TableMetadata> below;
  private final long targetBytes;
  private final long maxBelowBytes;
  private final boolean single;
  private int next;
  private long overlapBytes;

  /**
   * @param from first key of the outputs; null for that of the compaction
   */
  OutputSplitter(Compaction compaction, @Nullable Slice from, CompactionOptions options) {
    // These merges are there to make one table out of several.
    this.single = compaction.outputLevel() == 0 || compaction.reason() == Compaction.Reason.FILES;
    boolean cut = !single && compaction.outputLevel() < Levels.LAST;
    this.below = cut ? compaction.shape().tables(compaction.outputLevel() + 1) : List.of();
    this.targetBytes = single ? Long.MAX_VALUE : options.get(EngineOption.TARGET_FILE_BYTES);
    this.maxBelowBytes = maxGrandparentBytes(options);
    this.next = Levels.firstEndingAtOrAfter(below, from == null ? compaction.smallest() : from);
  }

  /**
   * Whether the table should end before a key.
   *
   * @param bytes size of the table so far; 0 when there is none yet
   */
  boolean before(Slice key, long bytes) {
    boolean passed = false;
    while (next < below.size() && below.get(next).endsBefore(key)) {
      overlapBytes += bytes == 0 ? 0 : below.get(next).fileBytes();
      passed = true;
      next++;
    }
    if (bytes == 0) {
      return false;
    }
    long nextBytes = next < below.size() ? below.get(next).fileBytes() : 0;
    boolean cut =
        bytes >= targetBytes
            || (passed && overlapBytes > 0 && overlapBytes + nextBytes > maxBelowBytes)
            || (passed && bytes >= targetBytes / 2);
    if (cut) {
      overlapBytes = 0;
    }
    return cut;
  }

  /**
   * Like {@link #before}, for a table that is full because of its range tombstones. One instance is
   * asked only one of the two questions.
   *
   * @param heapBytes of those tombstones
   */
  boolean beforeRange(Slice key, long heapBytes) {
    double fill = (double) heapBytes / RangeTombstones.OUTPUT_BYTES;
    boolean passed = false;
    while (next < below.size() && below.get(next).endsBefore(key)) {
      passed = true;
      next++;
    }
    return !single && fill >= (passed ? 0.5 : 1);
  }

  /** Bytes of the level below its own that an output table should not exceed in its range. */
  static long maxGrandparentBytes(CompactionOptions options) {
    return MAX_GRANDPARENT_TABLES * options.get(EngineOption.TARGET_FILE_BYTES);
  }
}
