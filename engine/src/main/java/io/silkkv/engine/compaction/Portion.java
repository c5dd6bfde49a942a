package io.silkkv.engine.compaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.version.Version;
import io.silkkv.engine.volume.TableRoom;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * As much of a {@link Compaction} as the disk has room for. Inputs are deleted only when their
 * outputs are complete, so a large job goes key range by key range, and each frees its inputs for
 * the next.
 *
 * @param end the key before which it stops; null when it is the whole compaction
 * @param bytes what it is expected to write
 */
record Portion(Compaction compaction, @Nullable Slice end, long bytes) {

  /** Null when nothing of the compaction fits. */
  static @Nullable Portion of(Compaction whole, Version version, TableRoom.Offer room) {
    if (whole.isFree() || whole.bytes() <= room.bytes()) {
      return new Portion(whole, null, whole.isFree() ? 0 : whole.bytes());
    }
    if ((whole.level() == 0 && whole.isRewrite()) || whole.reason() == Compaction.Reason.BLOBS) {
      return whole.bytes() <= room.atMost() ? new Portion(whole, null, whole.bytes()) : null;
    }
    // An input that spans many portions stays until the last, while its entries are on disk twice.
    Compaction job = 2 * Levels.bytes(whole.inputs()) <= room.bytes() ? whole : whole.narrowed();
    List<Portion> portions = portions(job, version);
    Portion best = portions.get(0);
    for (Portion portion : portions) {
      best = portion.bytes <= room.bytes() ? portion : best;
    }
    if (best.bytes <= room.atMost()) {
      return best;
    }
    // What deletes leave of it may fit. The lease stops the job if it does not.
    return job.tables().stream().anyMatch(TableMetadata::hasDeletions)
        ? new Portion(job, best.end, Math.max(0, room.atMost()))
        : null;
  }

  /** One for each table that is merged with, the smallest first. */
  private static List<Portion> portions(Compaction job, Version version) {
    List<TableFile> upper = new ArrayList<>();
    job.inputs().forEach(table -> upper.add(version.table(job.level(), table.number())));
    for (int i = 0; i < job.between().size(); i++) {
      for (TableMetadata table : job.between().get(i)) {
        upper.add(version.table(job.level() + 1 + i, table.number()));
      }
    }
    List<Portion> portions = new ArrayList<>();
    long lower = 0;
    for (TableMetadata table : job.overlapped()) {
      if (lower > 0) {
        Slice end = table.smallest();
        long above = upper.stream().mapToLong(file -> bytesBefore(file, end)).sum();
        portions.add(new Portion(job, end, lower + above));
      }
      lower += table.fileBytes();
    }
    long above = upper.stream().mapToLong(file -> bytesBefore(file, null)).sum();
    portions.add(new Portion(job, null, lower + above));
    return portions;
  }

  /** Rounded up to partitions of the index, which stand for about equally many bytes. */
  private static long bytesBefore(TableFile file, @Nullable Slice end) {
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
