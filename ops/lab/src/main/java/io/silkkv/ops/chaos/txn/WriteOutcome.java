package io.silkkv.ops.chaos.txn;

/** What a caller has learned of a write. */
public enum WriteOutcome {
  COMMITTED,
  /** It was not applied, and never will be. */
  REFUSED,
  /** It may be applied at any time, also after the caller has given up. */
  UNKNOWN
}
