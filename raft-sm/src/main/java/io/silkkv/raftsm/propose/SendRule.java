package io.silkkv.raftsm.propose;

/**
 * Decides when the commands that wait in a lane leave as a log entry. Most of an entry's cost does
 * not depend on its size, so commands gather while the entry before them is in flight, as small
 * segments do in TCP. The module's page on writes says what each clause gains.
 *
 * <p>A pure function of a {@link LaneState} and the time. It runs for every command, so it
 * allocates nothing.
 */
final class SendRule {
  /**
   * Whether an entry leaves now, or else what it waits for. Any change of the lane may end that.
   */
  enum Decision {
    SEND,
    /** Nothing is queued. */
    AWAIT_COMMAND,
    /**
     * The log is slow, and has all the work that it can do in time. A command in the log can be
     * neither dropped nor overtaken, so more would use up deadlines, and make a modest sender wait
     * as long as a flood.
     */
    AWAIT_SLOW_LOG,
    /**
     * The lane has used its share of the volume's IOPS ({@link EntrySpacing}). Commands gather
     * here, and not in the volume's queue, where reads would wait with them.
     */
    AWAIT_VOLUME,
    /**
     * Callers that were just answered are likely to send their next commands. If they missed this
     * entry, two half-full ones would alternate, each at the full price.
     */
    AWAIT_CALLERS,
    /** Enough entries are in flight. */
    AWAIT_ENTRY;

    /** Whether the wait ends at {@link #untilNanos} at the latest. */
    boolean isTimed() {
      return this == AWAIT_VOLUME || this == AWAIT_CALLERS;
    }

    long untilNanos(LaneState lane) {
      return this == AWAIT_VOLUME ? lane.pauseEndNanos : lane.waitEndNanos;
    }
  }

  private SendRule() {}

  static Decision decide(LaneState lane, long now) {
    if (lane.queuedCommands() == 0) {
      return Decision.AWAIT_COMMAND;
    }
    long entryBytes = lane.entryBytes();
    if (lane.bytesInFlight > 0 && lane.bytesInFlight + entryBytes > lane.allowedBytes) {
      return Decision.AWAIT_SLOW_LOG;
    }
    boolean full = lane.queuedBytes >= entryBytes;
    if (!full && now - lane.pauseEndNanos < 0) {
      return Decision.AWAIT_VOLUME;
    }
    boolean callersMissing =
        lane.queuedCallers < lane.awaitedCallers && now - lane.waitEndNanos < 0;
    boolean windowOpen =
        lane.entriesInFlight < lane.window && lane.bytesInFlight < lane.options.windowBytes();
    // Under a light load there is nobody to share an entry with. Only steps that finish
    // transactions still wait: one entry then ends a caller's transaction and begins its next.
    boolean alone =
        lane.isLight()
            && lane.callersInFlight + lane.queuedCallers <= LaneState.LIGHT_CALLERS
            && (lane.queuedCallers > 0 || !callersMissing);
    if (full || alone) {
      boolean hasPlace = windowOpen || lane.entriesInFlight < lane.options.entriesInFlight();
      return hasPlace ? Decision.SEND : Decision.AWAIT_ENTRY;
    }
    if (callersMissing) {
      return Decision.AWAIT_CALLERS;
    }
    // Else the first few commands would take all places, and the rest wait a whole round trip.
    boolean worthAPlace = (long) lane.queuedCommands() * lane.window >= lane.callersInFlight;
    return windowOpen && worthAPlace ? Decision.SEND : Decision.AWAIT_ENTRY;
  }
}
