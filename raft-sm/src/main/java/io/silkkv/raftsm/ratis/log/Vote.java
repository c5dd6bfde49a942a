package io.silkkv.raftsm.ratis.log;

/**
 * The newest term that a replica knows, and whom it voted for in it.
 *
 * @param term 0 or more
 * @param candidate peer id; empty when it voted for nobody
 */
record Vote(long term, String candidate) {
  /** Before the first election. */
  static final Vote NONE = new Vote(0, "");

  /** Whether this is a later state of the same replica. */
  boolean isAfter(Vote other) {
    return term > other.term
        || (term == other.term && other.candidate.isEmpty() && !candidate.isEmpty());
  }
}
