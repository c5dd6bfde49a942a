package io.silkkv.engine.compaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.compaction.Compaction.Reason;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.volume.DiskSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link Compaction} that fits into the free disk space. Inputs are deleted only when
 * their outputs are complete, so a large job goes key range by key range, and each frees its inputs
 * for the next. It begins only with the space to finish, unless it frees the space of deletes.
 *
 * @param end the key before which it stops; null when it is the whole compaction
 * @param bytes what it is expected to write
 * @param growth what the further parts will add to the disk before the inputs can go
 */
record PartialCompaction(Compaction compaction, @Nullable Slice end, long bytes, long growth) {

  /** Tells how a table's bytes are spread over its keys. */
  interface Sizes {
    /**
     * @param end null for the whole table
     */
    long before(int level, TableMetadata table, @Nullable Slice end);
  }

  /**
   * Null when nothing of the compaction fits.
   *
   * @param goesOn whether an earlier part has begun it
   */
  static @Nullable PartialCompaction of(
      Compaction whole, boolean goesOn, Sizes sizes, DiskSpace.Available diskSpace) {
    if (whole.isFree() || whole.bytes() <= diskSpace.bytes()) {
      return new PartialCompaction(whole, null, whole.isFree() ? 0 : whole.bytes(), 0);
    }
    if ((whole.level() == 0 && whole.isRewrite()) || whole.reason() == Reason.BLOBS) {
      return whole.bytes() <= diskSpace.atMost()
          ? new PartialCompaction(whole, null, whole.bytes(), 0)
          : null;
    }
    // An input that spans many parts stays until the last, while its entries are on disk twice.
    Compaction job =
        2 * Levels.bytes(whole.inputs()) <= diskSpace.bytes() ? whole : whole.narrowed();
    List<PartialCompaction> parts = parts(job, sizes);
    PartialCompaction best = parts.get(0);
    for (PartialCompaction part : parts) {
      best = part.bytes <= diskSpace.bytes() ? part : best;
    }
    boolean frees = job.reason() == Reason.TOMBSTONES || job.reason() == Reason.RANGES;
    if (!frees && !goesOn) {
      // Its keys may all be new, so it has to leave space for deletes.
      return best.bytes + best.growth <= diskSpace.toFinish() ? best : null;
    }
    if (best.bytes <= diskSpace.atMost()) {
      return frees ? new PartialCompaction(job, best.end, best.bytes, 0) : best;
    }
    // What deletes leave of it may fit. The reservation stops the job if it does not.
    return frees
            && diskSpace.takesAttempts()
            && job.tables().stream().anyMatch(TableMetadata::hasDeletions)
        ? new PartialCompaction(job, best.end, Math.max(0, diskSpace.atMost()), 0)
        : null;
  }

  /** One for each table that is merged with, the smallest first. */
  private static List<PartialCompaction> parts(Compaction job, Sizes sizes) {
    List<PartialCompaction> parts = new ArrayList<>();
    long upper = upperBytes(job, sizes, null);
    long lower = 0;
    for (TableMetadata table : job.overlapped()) {
      if (lower > 0) {
        long above = upperBytes(job, sizes, table.smallest());
        parts.add(new PartialCompaction(job, table.smallest(), lower + above, upper - above));
      }
      lower += table.fileBytes();
    }
    parts.add(new PartialCompaction(job, null, lower + upper, 0));
    return parts;
  }

  private static long upperBytes(Compaction job, Sizes sizes, @Nullable Slice end) {
    LongAdder bytes = new LongAdder();
    int below = job.isRewrite() ? Levels.COUNT : job.outputLevel();
    job.forEach((table, at) -> bytes.add(at < below ? sizes.before(at, table, end) : 0));
    return bytes.sum();
  }

  /** Rounded up to partitions of the index, which stand for about equally many bytes. */
  static long bytesBefore(TableFile file, @Nullable Slice end) {
    TableMetadata table = file.metadata();
    if (end != null && table.smallest().compareTo(end) >= 0) {
      return 0;
    }
    List<Slice> ends = file.reader().partitionEnds();
    long inside =
        ends.stream()
            .filter(key -> key.compareTo(table.smallest()) >= 0)
            .filter(key -> end == null || key.compareTo(end) < 0)
            .count();
    return inside + 1 >= ends.size()
        ? table.fileBytes()
        : table.fileBytes() / ends.size() * (inside + 1);
  }
}
