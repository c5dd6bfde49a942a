package io.silkkv.raftsm.propose;

/**
 * The two lanes of a group: the queues of SILK+'s classes SHORT_WRITE and LONG_WRITE (Algorithm 2).
 * Small commands share entries, and a large one gets an entry of its own.
 *
 * <p>The lanes share only the log. Few large entries are in flight at once: by default one, or more
 * across a slow network. So a small command waits for no more than those, however many are queued,
 * and small commands never hold large ones back. Commands of different lanes may overtake each
 * other, as concurrent calls may.
 *
 * @param largeBytes the size from which a command is large
 */
record Lanes(ProposalLane small, ProposalLane large, int largeBytes) {
  void propose(QueuedCommand command, long now) {
    (command.encoded.length >= largeBytes ? large : small).propose(command, now);
  }
}
