package io.silkkv.raftsm.propose;

import org.jspecify.annotations.Nullable;

/** A command or a read barrier did not succeed. */
public final class ProposalException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Why, and what the caller should do. */
  public enum Reason {
    /** Another replica leads: go there. */
    NOT_LEADER,
    /** No leader is known: retry soon. */
    NO_LEADER,
    /** This replica leads or will lead, but not yet or not any more: retry in some milliseconds. */
    NOT_READY,
    /** Too much waits here, or the engine is behind: retry after {@link #retryAfterMillis}. */
    OVERLOADED,
    /** The command will never fit into a log entry: split it. */
    TOO_LARGE,
    /** The shard forgets versions of keys, so none can be compared: compare values instead. */
    NO_VERSIONS,
    /** The replica is stopped: go to another one. */
    CLOSED,
    /** The command reached the log, but its outcome was not seen: retry with the same session. */
    UNKNOWN_OUTCOME
  }

  /** What lies behind {@link Reason#OVERLOADED}, where a node counts that apart. */
  private enum Overload {
    OTHER,
    SHED,
    STALL
  }

  private final Reason reason;
  private final boolean maybeApplied;
  private final long retryAfterMillis;
  private final Overload overload;
  private final @Nullable String leaderPeerId;

  private ProposalException(
      Reason reason,
      String message,
      long retryAfterMillis,
      @Nullable String leaderPeerId,
      @Nullable Throwable cause) {
    this(reason, message, retryAfterMillis, leaderPeerId, cause, Overload.OTHER);
  }

  private ProposalException(
      Reason reason,
      String message,
      long retryAfterMillis,
      @Nullable String leaderPeerId,
      @Nullable Throwable cause,
      Overload overload) {
    // Often thrown and never a bug of the thrower: a stack trace would only cost time.
    super(message, cause, true, false);
    this.reason = reason;
    this.maybeApplied = reason == Reason.UNKNOWN_OUTCOME;
    this.retryAfterMillis = retryAfterMillis;
    this.leaderPeerId = leaderPeerId;
    this.overload = overload;
  }

  public static ProposalException of(Reason reason, String message) {
    return new ProposalException(reason, message, 0, null, null);
  }

  public static ProposalException of(Reason reason, String message, Throwable cause) {
    return new ProposalException(reason, message, 0, null, cause);
  }

  public static ProposalException retryAfter(Reason reason, long millis, String message) {
    return new ProposalException(reason, message, millis, null, null);
  }

  /** The command would wait, or has waited, too long for its caller. */
  public static ProposalException shed(long retryMillis, String message) {
    return new ProposalException(
        Reason.OVERLOADED, message, retryMillis, null, null, Overload.SHED);
  }

  /** The engine is in a write stall. */
  public static ProposalException stalled(long retryMillis, String message) {
    return new ProposalException(
        Reason.OVERLOADED, message, retryMillis, null, null, Overload.STALL);
  }

  /** The command would wait too long for its time slot at the write rate of a shard or a group. */
  public static ProposalException throttled(String name, WriteRate rate, long retryMillis) {
    String message = "the write rate of " + name + " is " + rate.describe() + "; retry later";
    return switch (rate.limit()) {
      case COMPACTION, FOLLOWER_COMPACTION -> stalled(retryMillis, message);
      case APPLY -> shed(retryMillis, message);
      case EXPIRY, NONE -> retryAfter(Reason.OVERLOADED, retryMillis, message);
    };
  }

  /** Another replica leads, or none is known to. */
  public static ProposalException notLeader(String shard, @Nullable String leaderPeerId) {
    return leaderPeerId == null
        ? new ProposalException(Reason.NO_LEADER, shard + " has no known leader", 50, null, null)
        : new ProposalException(
            Reason.NOT_LEADER, shard + " is led by " + leaderPeerId, 0, leaderPeerId, null);
  }

  public static ProposalException unknownOutcome(
      String message, @Nullable String leaderPeerId, @Nullable Throwable cause) {
    return new ProposalException(Reason.UNKNOWN_OUTCOME, message, 0, leaderPeerId, cause);
  }

  public Reason reason() {
    return reason;
  }

  /** Whether the command may have been applied, or may still be. False means it never will. */
  public boolean maybeApplied() {
    return maybeApplied;
  }

  /** Whether it is {@code OVERLOADED} because of the time that commands wait for the log. */
  public boolean isShed() {
    return overload == Overload.SHED;
  }

  /** Whether it is {@code OVERLOADED} because flushes or compactions are behind. */
  public boolean isStall() {
    return overload == Overload.STALL;
  }

  /** How long to wait before the next attempt; 0 means no advice. */
  public long retryAfterMillis() {
    return retryAfterMillis;
  }

  /** The leader as far as this replica knows. */
  public @Nullable String leaderPeerId() {
    return leaderPeerId;
  }
}
