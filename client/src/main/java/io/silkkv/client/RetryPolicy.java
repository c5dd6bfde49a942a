package io.silkkv.client;

import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Decides by its reason what to do about a failed attempt, and how long to wait. The backoff is
 * exponential with full jitter, so that clients that failed together do not come back together;
 * what a node asks for is added.
 */
final class RetryPolicy {
  private static final long FIRST_LIMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final int MAX_DOUBLINGS = 6;
  private static final int MAX_IMMEDIATE_RETRIES = 2;

  /** Waits for a leader that do not grow: an ordered change of leaders ends within them. */
  private static final int LEADER_POLLS = 5;

  private static final long POLL_JITTER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final RandomGenerator random;

  RetryPolicy(RandomGenerator random) {
    this.random = random;
  }

  /** What a reason asks for. */
  enum Advice {
    /** A retry would fail again. */
    FAIL,
    /** Follow the routing in the error, or fetch the map. */
    NEW_ROUTE,
    /** Ask another node. */
    OTHER_NODE,
    /** Ask another replica; nothing is wrong with this one's node. */
    OTHER_REPLICA,
    /** Ask another node, since this one may have old files; fail when most replicas agree. */
    SECOND_OPINION,
    /** Wait. */
    LATER,
    /** The session is gone. */
    NEW_SESSION
  }

  static Advice advice(Reason reason) {
    return switch (reason) {
      // A full disk lasts longer than a caller waits.
      case INVALID_ARGUMENT,
          KEY_TOO_LARGE,
          VALUE_TOO_LARGE,
          BATCH_TOO_LARGE,
          NOT_A_NUMBER,
          COUNTER_OVERFLOW,
          BOUND_EXCEEDED,
          UNSUPPORTED,
          VIEW_EXPIRED,
          HISTORY_LOST,
          PERMISSION_DENIED,
          DISK_FULL ->
          Advice.FAIL;
      case NOT_LEADER, STALE_EPOCH, SHARD_NOT_FOUND -> Advice.NEW_ROUTE;
      case UNAVAILABLE, SHUTTING_DOWN, DATA_CORRUPT -> Advice.OTHER_NODE;
      case UNAUTHENTICATED -> Advice.SECOND_OPINION;
      case TOO_STALE -> Advice.OTHER_REPLICA;
      case SESSION_EXPIRED -> Advice.NEW_SESSION;
      case NO_LEADER,
          OVERLOADED,
          RATE_LIMITED,
          CONFLICT,
          TOO_MANY_HOPS,
          DEADLINE_EXCEEDED,
          INTERNAL,
          REASON_UNSPECIFIED,
          UNRECOGNIZED ->
          Advice.LATER;
    };
  }

  /** Whether another node might have served the call. No node gets around a leader's load. */
  static boolean mayBeOfTheNode(Reason reason) {
    return switch (advice(reason)) {
      case NEW_ROUTE, OTHER_NODE, OTHER_REPLICA -> true;
      case FAIL, SECOND_OPINION, NEW_SESSION -> false;
      case LATER ->
          reason != Reason.OVERLOADED && reason != Reason.RATE_LIMITED && reason != Reason.CONFLICT;
    };
  }

  /**
   * Nanoseconds until the next attempt; notes the attempt in the operation. A new route or another
   * node is tried at once, but only twice in a row: nodes that send a call in circles must not make
   * it spin.
   */
  long delayNanos(Operation<?> operation, ErrorDetail failure) {
    Advice advice = advice(failure.getReason());
    boolean mayBeAtOnce =
        advice != Advice.LATER
            && failure.getRetryAfterMillis() == 0
            && operation.atOnce() < MAX_IMMEDIATE_RETRIES;
    if (mayBeAtOnce) {
      operation.countAtOnce();
      return 0;
    }
    long asked = TimeUnit.MILLISECONDS.toNanos(failure.getRetryAfterMillis() & 0xFFFFFFFFL);
    int doublings =
        operation.delayed() - (failure.getReason() == Reason.NO_LEADER ? LEADER_POLLS : 0);
    operation.countDelayed();
    return asked
        + (doublings < 0 ? 1 + random.nextLong(POLL_JITTER_NANOS) : jitterNanos(doublings));
  }

  /** A random wait after a number of earlier waits. */
  long jitterNanos(int earlier) {
    return 1 + random.nextLong(FIRST_LIMIT_NANOS << Math.min(earlier, MAX_DOUBLINGS));
  }
}
