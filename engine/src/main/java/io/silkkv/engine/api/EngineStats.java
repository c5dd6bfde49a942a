package io.silkkv.engine.api;

import java.util.List;

/**
 * Statistics of one engine at one moment.
 *
 * @param levels files and bytes per level, from L0 down
 * @param memtableBytes memory held by the active and the waiting memtables
 * @param waitingMemtables memtables that are closed and not yet durable
 * @param flushes flushes completed since the engine was opened
 * @param flushedBytes bytes written by flushes since then
 * @param openViews read views that are pinned now
 * @param obsoleteBytes bytes in files that only views or checkpoints still need
 * @param baseLevel the level that L0 is merged into; the levels between are empty
 * @param debtBytes the compaction debt: bytes that compaction has to write until no level is due
 *     for its size; an estimate without jumps
 * @param idleDebtBytes bytes that are compacted towards the last level once nothing has been
 *     flushed for ten seconds, so that all levels above it take at most a tenth of its space; after
 *     an hour, if the engine's writes have not earned that work
 * @param damagedTables files with a part that cannot be read; they are not compacted
 * @param scrubbedBytes bytes verified in the background since the engine was opened
 * @param stalls how often and for how long new writes were refused since then, for each cause
 * @param reads where lookups found their answer since then
 * @param blobs the files that hold large values
 * @param writeRate what it may take now
 */
public record EngineStats(
    List<Level> levels,
    long memtableBytes,
    int waitingMemtables,
    long flushes,
    long flushedBytes,
    int openViews,
    long obsoleteBytes,
    int baseLevel,
    long debtBytes,
    long idleDebtBytes,
    int damagedTables,
    long scrubbedBytes,
    List<Stall> stalls,
    Reads reads,
    Blobs blobs,
    WriteRate writeRate) {
  /** What flushes and compactions have yet to work off, and may slow writes down. */
  public enum Backlog {
    /** Nothing: all are well within their budgets. */
    NONE,
    /** The engine's memtables that wait for their flush. */
    MEMTABLES,
    /** The memtables of the whole node. */
    MEMORY,
    /** The files or the bytes of the engine's level 0. */
    LEVEL_ZERO,
    /** What the whole node has not merged into its last levels yet. */
    SPACE,
    /** Unmerged data on a disk that is short of free space. */
    DISK
  }

  /**
   * See {@link StorageEngine#writeRate}.
   *
   * @param limitedBy the backlog that allows the least
   */
  public record WriteRate(long bytesPerSecond, Backlog limitedBy) {
    public static final WriteRate UNLIMITED = new WriteRate(Long.MAX_VALUE, Backlog.NONE);

    public boolean isLimited() {
      return limitedBy != Backlog.NONE;
    }
  }

  /** Why an engine asks its owner to admit no new writes. */
  public enum StallCause {
    /** As many memtables as may wait for their flush do. */
    MEMTABLES,
    /** The node's memtable memory is used up. */
    MEMORY,
    /** Too many files on level 0. */
    LEVEL_ZERO
  }

  /**
   * What one cause has cost.
   *
   * @param cause why new writes were refused
   * @param count how often it began
   * @param nanos how long it lasted, all times together, in nanoseconds
   */
  public record Stall(StallCause cause, long count, long nanos) {}

  /**
   * Where lookups of single keys found their answer.
   *
   * @param memtable in a memtable
   * @param levels in a table, for each level from L0 down
   * @param absent nowhere: no table knows the key
   * @param cached how many of those that no memtable answered were told by cached blocks alone
   */
  public record Reads(long memtable, List<Long> levels, long absent, long cached) {
    /** Nothing was read. */
    public static final Reads NONE = new Reads(0, List.of(), 0, 0);

    public Reads {
      levels = List.copyOf(levels);
    }
  }

  /**
   * The blob files.
   *
   * @param bytes their size on disk, which the levels include
   * @param garbageBytes values in them that no table refers to
   */
  public record Blobs(int files, long bytes, long garbageBytes) {
    public static final Blobs NONE = new Blobs(0, 0, 0);
  }

  public EngineStats {
    levels = List.copyOf(levels);
    stalls = List.copyOf(stalls);
  }

  /** Compactions completed since the engine was opened. */
  public long compactions() {
    return compacted().jobs();
  }

  /** Bytes written by compactions since the engine was opened. */
  public long compactedBytes() {
    return compacted().bytes();
  }

  private Written compacted() {
    Written all = Written.NONE;
    for (Level level : levels) {
      all = all.plus(level.compacted());
    }
    return all;
  }

  /**
   * Bytes written to files for each byte that was flushed, since the engine was opened. NaN before
   * the first flush.
   */
  public double writeAmplification() {
    return flushedBytes == 0
        ? Double.NaN
        : (double) (flushedBytes + compactedBytes()) / flushedBytes;
  }

  /** Files that a lookup of a key may have to ask: those of L0, and one of each other level. */
  public int readAmplification() {
    int runs = 0;
    for (Level level : levels) {
      runs += level.level() == 0 ? level.files() : Math.min(1, level.files());
    }
    return runs;
  }

  /**
   * Bytes on disk, those in files that only readers still need included, for each byte of keys and
   * values before compression that is alive. An estimate: the deepest level that holds anything has
   * one version of each key, and what lies above is taken for newer versions of the same keys. NaN
   * while nothing is on disk.
   */
  public double spaceAmplification() {
    long disk = obsoleteBytes;
    long alive = 0;
    for (Level level : levels) {
      disk += level.bytes();
      alive = level.rawBytes() > 0 ? level.rawBytes() : alive;
    }
    return alive == 0 ? Double.NaN : (double) disk / alive;
  }

  /**
   * One level.
   *
   * @param level 0 for L0
   * @param files number of tables
   * @param bytes their size on disk, with their part of the blob files
   * @param targetBytes size that its tables alone may have; 0 for L0, for the last level, which may
   *     have any, and for a level that is to be emptied
   * @param entries entries in them, all versions of a key counted
   * @param deletions how many of these are deletions
   * @param rawBytes bytes of their keys and values before compression; files that an older release
   *     wrote count 0
   * @param compacted what compactions have written to it since the engine was opened
   */
  public record Level(
      int level,
      int files,
      long bytes,
      long targetBytes,
      long entries,
      long deletions,
      long rawBytes,
      Written compacted) {}

  /**
   * What compactions wrote to a level, by what it is, as in "Optimizing Space Amplification in
   * RocksDB" (CIDR 2017), figures 6 to 11.
   *
   * @param jobs how many there were
   * @param fresh bytes of keys that the level did not have
   * @param updated bytes of keys that took the place of an older version on the level
   * @param copied bytes of the level itself, written again because others went between them
   */
  public record Written(long jobs, long fresh, long updated, long copied) {
    /** Nothing. */
    public static final Written NONE = new Written(0, 0, 0, 0);

    /** All bytes. */
    public long bytes() {
      return fresh + updated + copied;
    }

    /** Both together. */
    public Written plus(Written more) {
      return new Written(
          jobs + more.jobs, fresh + more.fresh, updated + more.updated, copied + more.copied);
    }
  }
}
