package io.silkkv.raftsm.options;

import io.silkkv.raftsm.log.KeptLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The settings of Raft on a node.
 *
 * @param electionTimeoutMin shortest time without a leader's request before a follower campaigns;
 *     at least 500 ms. Heartbeats come at half of it
 * @param electionTimeoutMax longest such time; at least 1.5 times the shortest
 * @param leaseRatio length of the read lease as a part of {@code electionTimeoutMin}; 0.1 to 0.9
 * @param readTimeout how long a read waits for a majority
 * @param entryBytes size limit of a log entry; 256 KiB to 16 MiB
 * @param segmentBytes size of a log file where few groups share the heap; at least twice {@code
 *     entryBytes}
 * @param preservedEntries flushed entries kept for a member that lacks them; at least 0
 * @param keptLog what is kept for it beyond those
 */
public record RaftSettings(
    Duration electionTimeoutMin,
    Duration electionTimeoutMax,
    double leaseRatio,
    Duration readTimeout,
    int entryBytes,
    int segmentBytes,
    long preservedEntries,
    KeptLog keptLog) {
  /** The queue of a log holds so many entries of the largest size. */
  public static final int QUEUED_ENTRIES = 4;

  private static final int KIB = 1024;
  private static final int MIB = 1024 * KIB;

  /** Checks the ranges; the message lists every violation. */
  public RaftSettings {
    List<String> wrong = new ArrayList<>();
    if (electionTimeoutMin.toMillis() < 500) {
      wrong.add("electionTimeoutMin must be at least 500 ms, is " + electionTimeoutMin);
    }
    if (electionTimeoutMax.toMillis() * 2 < electionTimeoutMin.toMillis() * 3) {
      wrong.add(
          "electionTimeoutMax must be at least 1.5 times electionTimeoutMin, is "
              + electionTimeoutMax);
    }
    if (!(leaseRatio >= 0.1 && leaseRatio <= 0.9)) {
      wrong.add("leaseRatio must be between 0.1 and 0.9, is " + leaseRatio);
    }
    if (readTimeout.isNegative() || readTimeout.isZero()) {
      wrong.add("readTimeout must be positive, is " + readTimeout);
    }
    if (entryBytes < 256 * KIB || entryBytes > 16 * MIB) {
      wrong.add("entryBytes must be between 256 KiB and 16 MiB, is " + entryBytes);
    }
    if (segmentBytes < 2L * entryBytes) {
      wrong.add("segmentBytes must be at least twice entryBytes, is " + segmentBytes);
    }
    if (preservedEntries < 0) {
      wrong.add("preservedEntries must be at least 0, is " + preservedEntries);
    }
    if (!wrong.isEmpty()) {
      throw new IllegalArgumentException("raft settings: " + String.join("; ", wrong));
    }
  }

  /** For machines with cores to spare. */
  public static RaftSettings defaults() {
    return new RaftSettings(
        Duration.ofSeconds(1),
        Duration.ofSeconds(2),
        0.8,
        Duration.ofSeconds(5),
        3 * MIB,
        8 * MIB,
        128,
        KeptLog.DEFAULT);
  }

  /** How long a majority's acknowledgement lets a leader answer reads. */
  public Duration lease() {
    return Duration.ofNanos((long) (electionTimeoutMin.toNanos() * leaseRatio));
  }
}
