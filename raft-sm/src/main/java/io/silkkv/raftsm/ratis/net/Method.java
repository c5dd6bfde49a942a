package io.silkkv.raftsm.ratis.net;

/** What a call asks. The ordinal travels in its frame, so new ones go to the end. */
public enum Method {
  /** The first call of each connection; see {@link Greeting}. */
  GREET,
  /** Raft's AppendEntries, with entries or as a heartbeat. */
  APPEND,
  /** Raft's InstallSnapshot, as a notice that a checkpoint is to be fetched. */
  OFFER,
  /** Raft's RequestVote. */
  VOTE,
  /** Raft's TimeoutNow. */
  CAMPAIGN,
  LEADER_CHECK,
  BEAT,
  TAKEOVER_CHECK,
  SUPPORT,
  CARRY
}
