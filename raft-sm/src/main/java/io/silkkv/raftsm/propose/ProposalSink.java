package io.silkkv.raftsm.propose;

import org.jspecify.annotations.Nullable;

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

  /** Null if this sink paces nothing. */
  default @Nullable Bypass bypass() {
    return null;
  }

  /** The way of renewals into the log, past the entries that wait for their pace. */
  interface Bypass extends ProposalSink {
    /** Whether other entries are paced now. Never waits. */
    boolean isNeeded();

    /**
     * The latest time that an entry may carry, which is that of the first one that it passes. Were
     * the log's time to go back and forth, sessions would age with each step forward.
     */
    long latestMillis();
  }
}
