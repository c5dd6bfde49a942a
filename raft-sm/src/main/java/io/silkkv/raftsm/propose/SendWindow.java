package io.silkkv.raftsm.propose;

import io.silkkv.raftsm.ProposalOptions;

/**
 * How many entries of a lane it takes to keep the nodes busy across their network. Of an entry's
 * latency T, the round trip R is idle time and the rest is work. So T / (T - R) entries can be in
 * flight before one waits for the work of another. On a fast network, and whenever CPUs or disks
 * are the limit, that is one, and batches stay as large as they can be.
 *
 * <p>Not thread-safe: the lane's lock guards it.
 */
final class SendWindow {
  /** The weight of the newest latency in the average is one part in this many. */
  private static final int SMOOTHING = 8;

  private final int maxEntries;
  private final long maxBytes;
  private long bytesInFlight;
  private long latencyNanos;
  private int entries = 1;

  SendWindow(ProposalOptions options) {
    this.maxEntries = options.entriesInFlight();
    this.maxBytes = (long) maxEntries * options.entryBytes();
  }

  /** Whether one more entry may join this many in flight. */
  boolean hasRoom(int inFlight) {
    return inFlight < entries && bytesInFlight < maxBytes;
  }

  /**
   * Whether the waiting commands are worth a place in the window. Otherwise the first few commands
   * would take all places, and the rest would wait for a whole round trip.
   */
  boolean isFairShare(int waiting, int commandsInFlight) {
    return (long) waiting * entries >= commandsInFlight;
  }

  void sent(long bytes) {
    bytesInFlight += bytes;
  }

  void ended(long bytes, long tookNanos, long roundTripNanos) {
    bytesInFlight -= bytes;
    latencyNanos += latencyNanos == 0 ? tookNanos : (tookNanos - latencyNanos) / SMOOTHING;
    long workNanos = Math.max(1, latencyNanos - roundTripNanos);
    entries = (int) Math.max(1, Math.min(maxEntries, latencyNanos / workNanos));
  }
}
