package io.silkkv.node.serve.transaction;

import java.util.concurrent.TimeUnit;

/**
 * How long a call may wait for locks. It stops well before its deadline: a write that is in the log
 * by then, or whose refusal is late, leaves its caller with an unknown outcome.
 *
 * @param beganNanos when the call arrived; for a part of a transaction, at its coordinator
 */
public record LockWaitBudget(long beganNanos, long deadlineNanos) {
  private static final long LONGEST_MARGIN_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The time that is left for waiting; not positive when it is over.
   *
   * @param holdsLocks such a transaction gets longer. Under overload each turn comes at the last
   *     moment, and would be wasted if the next lock could not be awaited
   */
  public long nanosLeft(long nowNanos, boolean holdsLocks) {
    long margin = Math.min((deadlineNanos - beganNanos) / 2, LONGEST_MARGIN_NANOS);
    return deadlineNanos - nowNanos - (holdsLocks ? margin / 2 : margin);
  }
}
