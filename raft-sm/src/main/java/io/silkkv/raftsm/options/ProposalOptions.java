package io.silkkv.raftsm.options;

/**
 * The limits for batching commands into log entries.
 *
 * @param entriesInFlight log entries of one group that are under way at once, from 1 on; all but
 *     the first are full ones, unless the network takes most of their time
 * @param largeEntriesInFlight entries with one large command each that are under way at once, from
 *     1 on, besides the others: what a small command may have to wait for
 * @param largeBytes a command is large from this many bytes on, encoded; {@link Integer#MAX_VALUE}
 *     for no command: then all share one queue and its entries
 * @param entryBytes an entry is closed before its commands pass this; a larger command travels
 *     alone
 * @param commandBytes largest command, encoded; with {@link
 *     io.silkkv.raftsm.command.EntryCodec#ENTRY_OVERHEAD_BYTES} and Raft's own fields (about 200
 *     bytes) it must fit into Raft's largest entry, because the leader steps down over a larger one
 * @param queuedCommands most commands of one group that wait for an entry, for the small and for
 *     the large ones each
 * @param queuedBytes most bytes of such commands, encoded, for each of both too
 * @param returnWaitMicros how long an entry may wait for many callers that were just answered, 0 to
 *     10,000; for a few it waits a quarter of that, and beside transactions twice as long. The end
 *     of a transaction waits so long for any other command
 * @param retryMillis what refused callers are told to wait
 */
public record ProposalOptions(
    int entriesInFlight,
    int largeEntriesInFlight,
    int largeBytes,
    int entryBytes,
    int commandBytes,
    int queuedCommands,
    long queuedBytes,
    int returnWaitMicros,
    int retryMillis) {
  /**
   * 4 entries of 256 KiB and one large one, large from 64 KiB on, commands of 3 MiB less 64 KiB,
   * 8,192 commands or 16 MiB waiting, 8 ms.
   */
  public static final ProposalOptions DEFAULT =
      new ProposalOptions(
          4, 1, 64 << 10, 256 << 10, (3 << 20) - (64 << 10), 8_192, 16L << 20, 8_000, 20);

  /**
   * @throws IllegalArgumentException when a bound is not positive, or a command of the largest size
   *     could never wait
   */
  public ProposalOptions {
    if (entriesInFlight < 1
        || largeEntriesInFlight < 1
        || largeBytes < 1
        || entryBytes < 1
        || commandBytes < 1
        || queuedCommands < 1
        || queuedBytes < commandBytes
        || returnWaitMicros < 0
        || returnWaitMicros > 10_000
        || retryMillis < 0) {
      throw new IllegalArgumentException(
          "bounds must be positive, queuedBytes at least commandBytes, and returnWaitMicros 0 to"
              + " 10000: entriesInFlight "
              + entriesInFlight
              + ", largeEntriesInFlight "
              + largeEntriesInFlight
              + ", largeBytes "
              + largeBytes
              + ", entryBytes "
              + entryBytes
              + ", commandBytes "
              + commandBytes
              + ", queuedCommands "
              + queuedCommands
              + ", queuedBytes "
              + queuedBytes
              + ", returnWaitMicros "
              + returnWaitMicros
              + ", retryMillis "
              + retryMillis);
    }
  }
}
