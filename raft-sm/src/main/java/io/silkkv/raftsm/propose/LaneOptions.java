package io.silkkv.raftsm.propose;

import io.silkkv.raftsm.options.ProposalOptions;

/**
 * Bounds of one lane of proposals; see {@link ProposalOptions} for their meaning.
 *
 * @param entriesInFlight full log entries that may be under way at once, on any network
 * @param windowEntries entries that may be under way at once where the network takes their time
 * @param windowBytes from these bytes in flight on, the network is no reason for another entry
 * @param entryBytes an entry is full from here on; 1 gives every command an entry of its own
 */
record LaneOptions(
    int entriesInFlight,
    int windowEntries,
    long windowBytes,
    int entryBytes,
    int queuedCommands,
    long queuedBytes,
    int returnWaitMicros,
    int retryMillis) {

  /** Commands that share entries. */
  static LaneOptions small(ProposalOptions options) {
    return new LaneOptions(
        options.entriesInFlight(),
        options.entriesInFlight(),
        (long) options.entriesInFlight() * options.entryBytes(),
        options.entryBytes(),
        options.queuedCommands(),
        options.queuedBytes(),
        options.returnWaitMicros(),
        options.retryMillis());
  }

  /** Commands in entries of their own: nothing is gained by waiting for company. */
  static LaneOptions large(ProposalOptions options) {
    return new LaneOptions(
        options.largeEntriesInFlight(),
        options.entriesInFlight(),
        (long) options.entriesInFlight() * options.entryBytes(),
        1,
        options.queuedCommands(),
        options.queuedBytes(),
        0,
        options.retryMillis());
  }
}
