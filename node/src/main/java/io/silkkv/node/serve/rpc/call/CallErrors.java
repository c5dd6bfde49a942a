package io.silkkv.node.serve.rpc.call;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.node.net.admission.MemoryPool;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.Plural;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.util.concurrent.CompletionException;

/** The errors of the request path. Each says whether the call may have been applied. */
public final class CallErrors {
  /**
   * An ordered change of leaders takes about as long; in an election, callers wait longer each time
   * by themselves.
   */
  private static final int NO_LEADER_RETRY_MILLIS = 20;

  /** What deletes free shows after a compaction at the earliest. */
  private static final int DISK_RETRY_MILLIS = 5_000;

  /** Nodes that disagree about a leader learn within a heartbeat or two. */
  private static final int HOPS_RETRY_MILLIS = 100;

  private CallErrors() {}

  public static ErrorDetail overloaded(String message) {
    return KvErrors.overloaded(message);
  }

  public static ErrorDetail replyTooLarge(long bytes) {
    return KvErrors.badField(
        Reason.BATCH_TOO_LARGE,
        "keys",
        "the values of these keys have at least "
            + bytes
            + " bytes, the limit of one reply is "
            + Limits.REPLY_BYTES
            + " bytes: ask for fewer keys at a time");
  }

  public static ErrorDetail tooManyKeys(int keys, long limit, MemoryPool pool) {
    return KvErrors.badField(
        Reason.BATCH_TOO_LARGE,
        "keys",
        "there are "
            + keys
            + " keys, and "
            + pool
            + " allows "
            + limit
            + ": ask for fewer keys at a time");
  }

  static ErrorDetail deadlineExceeded(PendingCall call) {
    return KvErrors.detail(
        Reason.DEADLINE_EXCEEDED,
        call.unknownOutcome(),
        "the deadline passed before the call was answered"
            + (call.isWrite() ? "; retry with the same session and sequence" : "; retry"));
  }

  /** The deadline passed before anything was done for the call. */
  public static ErrorDetail deadlineAlreadyPassed() {
    return KvErrors.refused(
        Reason.DEADLINE_EXCEEDED, "the deadline had passed when the node came to the call");
  }

  /** Nobody gets this answer. */
  static ErrorDetail abandoned() {
    return KvErrors.refused(
        Reason.UNAVAILABLE, "the caller had gone when the node came to the call");
  }

  public static ErrorDetail readTooLate(long retryMillis) {
    return shed(retryMillis, "the call waited too long to be read");
  }

  /** The node has no time for the call. */
  public static ErrorDetail shed(long retryMillis, String why) {
    return KvErrors.retryLater(
        Reason.OVERLOADED,
        (int) Math.max(KvErrors.OVERLOADED_RETRY_MILLIS, retryMillis),
        "this node is overloaded: " + why + "; retry later");
  }

  /**
   * @param why which disk, and what can be done
   */
  public static ErrorDetail diskFull(String why) {
    return KvErrors.retryLater(Reason.DISK_FULL, DISK_RETRY_MILLIS, why);
  }

  public static ErrorDetail shuttingDown(String nodeId) {
    return KvErrors.refused(
        Reason.SHUTTING_DOWN, "node " + nodeId + " is shutting down; use another node");
  }

  /** The node stops while the call still waits. */
  public static ErrorDetail stopped(PendingCall call, String nodeId) {
    return KvErrors.detail(
        Reason.SHUTTING_DOWN,
        call.unknownOutcome(),
        "node " + nodeId + " stopped before the call was answered; retry at another node");
  }

  public static ErrorDetail mapNotLoaded(String nodeId) {
    return KvErrors.retryLater(
        Reason.UNAVAILABLE,
        NO_LEADER_RETRY_MILLIS,
        "node " + nodeId + " has not read the shard map from the meta shard since its start");
  }

  public static ErrorDetail noLeader(long shardId) {
    return KvErrors.retryLater(
        Reason.NO_LEADER, NO_LEADER_RETRY_MILLIS, "no leader of shard " + shardId + " is known");
  }

  public static ErrorDetail moved(long shardId) {
    return KvErrors.retryLater(
        Reason.NO_LEADER,
        NO_LEADER_RETRY_MILLIS,
        "shard " + shardId + " is being created, split, merged or handed over; retry");
  }

  public static ErrorDetail tooManyHops(long shardId, String nodeId, int hops) {
    return KvErrors.retryLater(
        Reason.TOO_MANY_HOPS,
        HOPS_RETRY_MILLIS,
        "the call was forwarded "
            + Plural.of(hops, "time")
            + " and node "
            + nodeId
            + " does not lead shard "
            + shardId
            + " either");
  }

  public static ErrorDetail tooStale(long shardId, String why) {
    return KvErrors.refused(
        Reason.TOO_STALE,
        "the replica of shard "
            + shardId
            + " on this node cannot tell that its data is fresh enough: "
            + why
            + "; ask another replica");
  }

  public static ErrorDetail viewExpired(long leaseMillis) {
    return KvErrors.refused(
        Reason.VIEW_EXPIRED,
        "the state that the call reads is gone: it was not read for its lease of "
            + leaseMillis
            + " ms, too much was written meanwhile, or its replica was replaced; begin again");
  }

  public static ErrorDetail viewOutdated() {
    return KvErrors.refused(
        Reason.VIEW_EXPIRED,
        "the view cannot show this read at the same moment as its earlier ones; begin again");
  }

  public static ErrorDetail tooManyViews() {
    return overloaded(
        "this node keeps as many views and snapshot scans as it may (views.max); retry later");
  }

  public static ErrorDetail viewLost(String nodeId) {
    return KvErrors.refused(
        Reason.VIEW_EXPIRED,
        "the state that the call reads is gone: node " + nodeId + " is shutting down; begin again");
  }

  public static ErrorDetail shardNotHere(long shardId) {
    return KvErrors.refused(Reason.SHARD_NOT_FOUND, "there is no shard " + shardId);
  }

  public static ErrorDetail badField(String field, String message) {
    return KvErrors.badField(Reason.INVALID_ARGUMENT, field, message);
  }

  /** The connection to the node that was to serve the call ended. */
  public static ErrorDetail peerGone(String nodeId, Applied applied, String why) {
    return KvErrors.detail(
        Reason.UNAVAILABLE, applied, "the call was forwarded to node " + nodeId + ": " + why);
  }

  /** The leader is known but the call never left this node. */
  public static ErrorDetail peerNotReached(long shardId, String nodeId, String why) {
    return KvErrors.notLeader(shardId, nodeId).toBuilder()
        .setRetryAfterMillis(NO_LEADER_RETRY_MILLIS)
        .setMessage(
            "node " + nodeId + " leads shard " + shardId + " but could not be reached: " + why)
        .build();
  }

  /**
   * What a replica's refusal means for the caller; {@code NOT_LEADER} without a known outcome is
   * not here, because such a call is forwarded.
   */
  public static ErrorDetail of(ProposalException refusal, PendingCall call, long shardId) {
    Applied applied = refusal.maybeApplied() && call.isWrite() ? Applied.MAYBE : Applied.NEVER;
    String message = "shard " + shardId + ": " + refusal.getMessage();
    return switch (refusal.reason()) {
      case NOT_LEADER, CLOSED, UNKNOWN_OUTCOME ->
          KvErrors.detail(Reason.UNAVAILABLE, applied, message);
      case NO_LEADER, NOT_READY ->
          retry(Reason.NO_LEADER, refusal, NO_LEADER_RETRY_MILLIS, message);
      case OVERLOADED ->
          retry(Reason.OVERLOADED, refusal, KvErrors.OVERLOADED_RETRY_MILLIS, message).toBuilder()
              .setField(refusal.isStall() ? KvErrors.SHARD_FIELD : "")
              .build();
      case TOO_LARGE ->
          KvErrors.detail(Reason.BATCH_TOO_LARGE, applied, message).toBuilder()
              .setField("mutations")
              .build();
      case NO_VERSIONS ->
          KvErrors.detail(Reason.INVALID_ARGUMENT, applied, message).toBuilder()
              .setField("conditions")
              .build();
    };
  }

  /** What a failed read of the engine means for the caller. */
  public static ErrorDetail ofRead(Throwable failure, long shardId) {
    if (failure instanceof CorruptionException) {
      return KvErrors.refused(
          Reason.DATA_CORRUPT,
          "data of shard " + shardId + " on this node is damaged; use another node");
    }
    return KvErrors.refused(
        Reason.INTERNAL, "a read of shard " + shardId + " failed on this node; see its log");
  }

  /** The replica is going away. */
  public static ErrorDetail ofClosed(long shardId) {
    return KvErrors.refused(
        Reason.UNAVAILABLE, "shard " + shardId + " is being closed on this node; retry");
  }

  /** A fault of this node that has no better name. */
  public static ErrorDetail internal(PendingCall call, String what) {
    return KvErrors.detail(
        Reason.INTERNAL, call.unknownOutcome(), what + " failed on this node; see its log");
  }

  /** The failure itself, without the wrapping that futures add. */
  public static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  /** These refusals come before anything was proposed. */
  private static ErrorDetail retry(
      Reason reason, ProposalException refusal, int usualMillis, String message) {
    long advice = refusal.retryAfterMillis();
    int millis = advice > 0 ? (int) Math.min(advice, Integer.MAX_VALUE) : usualMillis;
    return KvErrors.retryLater(reason, millis, message);
  }
}
