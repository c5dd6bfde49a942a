package io.silkkv.raftsm.propose;

/** Where closed entries go: the Raft log of a group. */
@FunctionalInterface
public interface ProposalSink {
  /**
   * Hands an entry to the log, which ends it by {@link Proposal#complete} or {@link Proposal#fail},
   * now or later and from any thread. May wait a moment for the log; never throws.
   */
  void append(Proposal proposal);

  /** The network's round trip to a majority of the group; 0 if unknown. Never waits. */
  default long roundTripNanos() {
    return 0;
  }
}
