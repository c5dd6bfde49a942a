package io.silkkv.raftsm.propose;

import io.silkkv.raftsm.queue.Waits;

/**
 * Statistics of one lane of proposals.
 *
 * @param waiting commands that wait for an entry
 * @param waitingBytes their bytes, encoded
 * @param inFlight log entries under way
 * @param waits how long commands waited for their entry
 * @param refused commands that found no place since the start
 * @param entries log entries since the start
 */
public record LaneStatistics(
    int waiting, long waitingBytes, int inFlight, Waits waits, long refused, long entries) {
  public static final LaneStatistics NONE = new LaneStatistics(0, 0, 0, Waits.NONE, 0, 0);

  /** Both together. */
  public LaneStatistics plus(LaneStatistics other) {
    return new LaneStatistics(
        waiting + other.waiting,
        waitingBytes + other.waitingBytes,
        inFlight + other.inFlight,
        waits.plus(other.waits),
        refused + other.refused,
        entries + other.entries);
  }
}
