package io.silkkv.engine.compaction;

import io.silkkv.engine.compaction.Compaction.Reason;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.BlobFileUsage;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveBlobFiles;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.volume.DiskSpace;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Picks the jobs of blob garbage collection. Each rewrites one table and moves its values to a new
 * blob file: to free files with much garbage, or because it refers to too many. With {@code
 * blob-min-bytes} 0, all values return to the tables. A pure function of the {@link
 * CompactionContext}.
 *
 * <p>A blob file is deleted only when no table refers to it, and any table may refer to one that a
 * flush wrote. So the few files with the most garbage are collected together, table after table.
 * Each step adds to their garbage, which keeps them chosen until they are gone.
 */
final class BlobGcJobs {
  /** Percent of the engine's files that may be garbage, whatever the node's budget allows. */
  private static final int DUE_PERCENT = 32;

  /** Percent of a file that may be garbage while the disk is full, whatever the others hold. */
  private static final double FULL_PERCENT = 0.2;

  /** From here on a peak is no reason to wait. Above the half that a split leaves to each side. */
  private static final int URGENT_PERCENT = 60;

  /** The part of the engine that is collected at a time; its live values are on disk twice. */
  private static final int ONE_IN = 16;

  /** Blob files that a table may refer to: in a small engine, and in a large one. */
  private static final int MIN_FILES = 8;

  private static final int MAX_FILES = 64;

  private final CompactionContext now;
  private final CompactionOptions options;
  private final DiskSpace.Available diskSpace;
  private final LiveBlobFiles blobFiles;
  private final long allBytes;

  BlobGcJobs(CompactionContext now, CompactionOptions options) {
    this.now = now;
    this.options = options;
    this.diskSpace = now.diskSpace();
    this.blobFiles = LiveBlobFiles.of(now.levels());
    this.allBytes = blobFiles.fileBytes() + now.levels().tableBytes();
  }

  /** Garbage beyond what is tolerated. Freeing a byte takes writing about one. */
  static long debtBytes(Levels levels) {
    LiveBlobFiles blobFiles = LiveBlobFiles.of(levels);
    long tolerated = (blobFiles.fileBytes() + levels.tableBytes()) / 100 * DUE_PERCENT;
    return blobFiles.garbageBytes() == 0 ? 0 : Math.max(0, blobFiles.garbageBytes() - tolerated);
  }

  /** A job that may be paused and put off; none while an {@link #urgent} one is due. */
  Optional<Compaction> deep() {
    // Joining files frees no space, and may rewrite a table for a few values.
    int fileLimit = leavesReserve() ? maxFiles() : Integer.MAX_VALUE;
    return urgent().isPresent() ? Optional.empty() : job(wasteful(), fileLimit);
  }

  /** Whether the credit exceeds a long merge, which the space budget may demand at any time. */
  private boolean leavesReserve() {
    List<List<TableMetadata>> tables = now.levels().byLevel();
    return now.thresholds().credit()
        > 2.0 * tables.stream().mapToLong(Levels::uncompressedBytes).sum();
  }

  /**
   * Whether a garbage collection is due that frees more than a long merge, which would hold all its
   * tables.
   */
  boolean freeMoreThan(Compaction merge) {
    long garbage = blobFiles.garbageBytes() - CostModel.heldGarbage(now.levels().tables(0));
    return options.isTiered()
        && garbage > CostModel.spaceFreedBy(merge.inputs())
        && !wasteful().isEmpty();
  }

  /** A job that keeps space or open files bounded. */
  Optional<Compaction> urgent() {
    return job(beyond(URGENT_PERCENT), 2 * maxFiles());
  }

  /**
   * Lets a long merge move the large values of its runs, if they are less than the tables that it
   * rewrites. Their many small files would otherwise take a garbage collection, which rewrites
   * those tables again.
   */
  static Compaction alongWith(Compaction merge, CompactionContext now) {
    Compaction collectingBlobs =
        merge.collectingBlobs(
            merge.inputs().stream()
                .flatMap(run -> run.blobs().stream())
                .map(BlobFileUsage::number)
                .collect(Collectors.toSet()));
    boolean pays = collectingBlobs.bytes() - merge.bytes() <= Levels.bytes(merge.rewritten());
    return pays && now.damaged().isEmpty() && collectingBlobs.bytes() <= now.diskSpace().bytes()
        ? collectingBlobs
        : merge;
  }

  private int maxFiles() {
    long byBytes = 4 * blobFiles.fileBytes() / options.get(EngineOption.TARGET_FILE_BYTES);
    return (int) Math.max(MIN_FILES, Math.min(MAX_FILES, byBytes));
  }

  private Optional<Compaction> job(Set<Long> wasteful, int fileLimit) {
    if (blobFiles.files().isEmpty()
        || now.running().stream().anyMatch(other -> other.job().reason() == Reason.BLOBS)) {
      return Optional.empty();
    }
    return first(table -> wasteful)
        .or(() -> first(table -> table.blobs().size() > fileLimit ? smallest(table) : Set.of()));
  }

  /**
   * Rewrites a table that refers to the worst file, so that this file is freed even if more become
   * due. Level 0 is left out: a deeper job there would block the tables that are newer.
   */
  private Optional<Compaction> first(Function<TableMetadata, Set<Long>> toCollect) {
    for (int level = 1; level < Levels.COUNT; level++) {
      for (TableMetadata table : now.levels().tables(level)) {
        Set<Long> files = toCollect.apply(table);
        long worst = files.stream().findFirst().orElse(-1L);
        if (table.blobs().stream().anyMatch(share -> share.number() == worst)) {
          Compaction job =
              new Compaction(now.levels(), level, level, List.of(table), List.of(), Reason.BLOBS)
                  .collectingBlobs(files);
          if (now.allows(job)) {
            return Optional.of(job);
          }
        }
      }
    }
    return Optional.empty();
  }

  private Set<Long> wasteful() {
    // Values that return to the tables free no space, so they must not take the last of it.
    if (options.get(EngineOption.BLOB_MIN_BYTES) == 0 && batchBytes() <= diskSpace.bytes()) {
      return worst(0, diskSpace.atMost());
    }
    boolean whenQuiet = now.is(CompactionContext.Load.QUIET) && leavesReserve();
    boolean thrifty = whenQuiet || blobFiles.garbageBytes() > diskSpace.bytes();
    double ratio = thrifty ? SpaceBudget.EAGER_RATIO : now.thresholds().blobRatio();
    Set<Long> due = beyond(Math.min(DUE_PERCENT, 100 / (1 + 1 / ratio)));
    return due.isEmpty() && diskSpace.toUnblock() > 0
        ? worst(FULL_PERCENT, diskSpace.toUnblock())
        : due;
  }

  /** The worst files, if the engine as a whole has this many percent of garbage. */
  private Set<Long> beyond(double percent) {
    return blobFiles.garbageBytes() * 100.0 < (double) allBytes * percent
        ? Set.of()
        : worst(percent, diskSpace.atMost());
  }

  /**
   * Only files whose live values all fit on the disk: one that is partly collected frees nothing.
   */
  private Set<Long> worst(double percent, long atMost) {
    Set<Long> chosen = new LinkedHashSet<>();
    Set<Long> held = held();
    List<BlobFileUsage> worstFirst =
        blobFiles.files().values().stream()
            .filter(file -> !held.contains(file.number()))
            .filter(file -> file.garbageBytes() * 100.0 >= (double) file.valueBytes() * percent)
            .sorted(
                Comparator.comparingLong(BlobGcJobs::grade).thenComparing(BlobFileUsage::number))
            .toList();
    long wanted = batchBytes();
    long moved = 0;
    for (BlobFileUsage file : worstFirst) {
      long limit = chosen.isEmpty() ? atMost : diskSpace.bytes();
      if (wanted > 0 && moved + file.liveBytes() <= limit) {
        chosen.add(file.number());
        moved += file.liveBytes();
        wanted -= file.fileBytes();
      }
    }
    return chosen;
  }

  /** All tables may have to be written anew, which few bytes would not pay for. */
  private long batchBytes() {
    return Math.max(allBytes / ONE_IN, now.levels().tableBytes());
  }

  /**
   * Bytes to move for each byte freed, in powers of two. The two sides of a split share their
   * files, and a file is freed only when both have collected it. By exact shares they would begin
   * at opposite ends, because the garbage of one side is the live data of the other.
   */
  private static long grade(BlobFileUsage file) {
    return Math.round(Math.log((double) file.liveBytes() / file.garbageBytes()) / Math.log(2));
  }

  /** Files that cannot be collected completely. */
  private Set<Long> held() {
    Set<Long> held = new HashSet<>(now.damaged());
    for (int level = 0; level < Levels.COUNT; level++) {
      for (TableMetadata table : now.levels().tables(level)) {
        if (level == 0 || now.damaged().contains(table.number())) {
          table.blobs().forEach(share -> held.add(share.number()));
        }
      }
    }
    return held;
  }

  /**
   * The smallest shares of a table, until half of what it may have is left, and all that are about
   * as small. Its neighbours then choose the same files, which so become free.
   */
  private Set<Long> smallest(TableMetadata table) {
    long[] sizes = table.blobs().stream().mapToLong(BlobFileUsage::liveBytes).sorted().toArray();
    long limit = 2 * sizes[sizes.length - maxFiles() / 2 - 1];
    List<BlobFileUsage> shares =
        table.blobs().stream()
            .filter(share -> share.liveBytes() <= limit && !now.damaged().contains(share.number()))
            .toList();
    // This frees no space by itself, so it must not take the last.
    boolean fits = shares.stream().mapToLong(BlobFileUsage::liveBytes).sum() <= diskSpace.bytes();
    return fits && shares.size() > 1
        ? shares.stream().map(BlobFileUsage::number).collect(Collectors.toSet())
        : Set.of();
  }
}
