package io.silkkv.engine.compaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.compaction.Compaction.Reason;
import io.silkkv.engine.compaction.CompactionContext.Load;
import io.silkkv.engine.compaction.CompactionContext.Thresholds;
import io.silkkv.engine.version.Levels;

/**
 * Bounds the write amplification of optional compactions, and derives the {@link Thresholds} of an
 * engine from its writes.
 *
 * <p>Each byte that is put earns <em>credit</em>, and compactions spend it. Jobs that no limit
 * demands wait for credit, so no load can make them rewrite much for little.
 *
 * <p>A <em>quiet</em> engine is written to so little that it may rewrite ten bytes to free one. A
 * thousand engines with few writes each make a busy node, so there it has to stay below its equal
 * share of {@link NodeWriteLoad#MANY_BYTES}.
 *
 * <p>Times are {@link EngineClocks#uptimeSeconds}. Thread-safe; its lock is a leaf.
 */
final class CompactionCredit {
  /** With its flush and a margin for jobs that cannot wait, a byte that is put moves twelve. */
  private static final int CREDIT_PER_BYTE = 10;

  /**
   * Credit and overdraft are capped at so many rewrites of the tree, so that the past is soon
   * forgotten. When a load ends, it pays for a long merge and for the jobs of a quiet engine, while
   * the last flushes add to the tree.
   */
  private static final int MAX_REWRITES = 3;

  /** Time without a flush or many writes after which an engine is quiet. */
  private static final long QUIET_SECONDS = 10;

  /** How long a write counts against the share of its engine, at most. */
  private static final long MAX_OWED_SECONDS = 60;

  /** So long without a flush, an engine is no longer written to, and compacts without credit. */
  private static final long UNUSED_SECONDS = 3600;

  private final Object lock = new Object();

  // Confined to the ticker: the bytes so far, and how long the recent ones take at the share.
  private long notedBytes;
  private double owedSeconds;

  // Written by the ticker.
  private volatile long busyAt;
  private volatile Load ofNode = Load.LOW;

  /** What had been written at the last flush. */
  @GuardedBy("lock")
  private long earnedBytes;

  @GuardedBy("lock")
  private long flushedAt;

  @GuardedBy("lock")
  private double credit;

  /** Begins with the credit for one rewrite, because none is stored. */
  CompactionCredit(Levels levels, long now) {
    this.busyAt = now;
    this.flushedAt = now;
    this.credit = (double) rewriteCost(levels);
  }

  /** The bytes that a rewrite of all data reads and writes. */
  static long rewriteCost(Levels levels) {
    return 2 * levels.byLevel().stream().mapToLong(Levels::rawBytes).sum();
  }

  /**
   * Takes note of writes, long before they fill a memtable; called by each tick.
   *
   * @param total bytes written since the start
   * @return whether a peak has ended
   */
  boolean noteWrites(long total, NodeWriteLoad node, long now) {
    long bytes = total - notedBytes;
    notedBytes = total;
    node.report(bytes);
    double left = node.busyEngines() == 0 ? 0 : Math.max(0, owedSeconds - 1);
    double added = (double) bytes * Math.max(1, node.busyEngines()) / NodeWriteLoad.MANY_BYTES;
    owedSeconds = Math.min(MAX_OWED_SECONDS, left + added);
    if (owedSeconds >= 1) {
      busyAt = now;
    }
    boolean wasPeak = ofNode == Load.PEAK;
    ofNode = node.isInPeak() ? Load.PEAK : node.isInIdlePeriod() ? Load.IDLE_PERIOD : Load.LOW;
    return wasPeak && ofNode != Load.PEAK;
  }

  /** For how long the engine has had few writes. */
  long idleSeconds(long now) {
    return now - busyAt;
  }

  /**
   * A memtable has become a table.
   *
   * @param total bytes written since the start
   */
  void flushed(long total, Levels levels, long now) {
    synchronized (lock) {
      double earned = (double) CREDIT_PER_BYTE * (total - earnedBytes);
      credit = Math.min((double) MAX_REWRITES * rewriteCost(levels), credit + earned);
      earnedBytes = total;
      flushedAt = now;
    }
  }

  /**
   * A job has ended. The levels of a large tree cost more than writes earn, and are not charged.
   *
   * @param done the part of its bytes that it has moved
   */
  void charge(Compaction job, double done) {
    if (job.level() == 0 || (job.reason() != Reason.SIZE && job.reason() != Reason.BASE)) {
      synchronized (lock) {
        double min = (double) -MAX_REWRITES * rewriteCost(job.shape());
        credit = Math.max(min, credit - done * job.cost());
      }
    }
  }

  /**
   * @param lacksOverlap see {@link OverlapWait}
   */
  Thresholds thresholds(
      CompactionOptions options, SpaceBudget.Share share, boolean lacksOverlap, long now) {
    synchronized (lock) {
      Load load = now - Math.max(busyAt, flushedAt) >= QUIET_SECONDS ? Load.QUIET : ofNode;
      if (load == Load.PEAK && lacksOverlap) {
        load = Load.PEAK_WITHOUT_OVERLAP;
      } else if (load == Load.IDLE_PERIOD && now - flushedAt < NodeWriteLoad.LAG_SECONDS) {
        // The flush may be the first of a peak.
        load = Load.LOW;
      }
      // Whoever chooses leveled compaction chooses space and reads over fewer rewrites.
      boolean free = !options.isTiered() || now - flushedAt >= UNUSED_SECONDS;
      double spare = free ? Double.POSITIVE_INFINITY : credit;
      // Blob garbage collection rewrites tables too, so little garbage may cost much.
      double blobs = spare > 0 || share.isBehind() ? share.blobRatio() : Double.POSITIVE_INFINITY;
      return new Thresholds(load, share.runRatio(options), blobs, share.isBehind(), spare);
    }
  }
}
