package io.silkkv.client;

import java.util.concurrent.TimeUnit;

/**
 * The client's concurrency limit for one queue of the cluster, and the latency there.
 *
 * <p>There is no limit until the queue shows congestion: a call is refused, or takes longer than
 * its <i>target</i>. That is the latency without a queue, plus a part of the call's timeout. The
 * limit then follows Little's law: if a call with n calls ahead took twice its target, n / 2 are
 * enough to keep the node busy. Further calls wait in the client, where they cost the node nothing
 * and their outcome stays certain. Each quick reply raises the limit by one, and some seconds
 * without congestion lift it.
 *
 * <p>Pure: times come with each call, in nanoseconds. Confined to the I/O thread.
 */
final class CallWindow {
  /** The lowest limit. Twice as many calls in flight are still too few to cause their latency. */
  static final int MIN_CALLS = 8;

  /** A call may queue for one part in this many of its timeout. Nodes shed from a third on. */
  private static final int QUEUE_DIVISOR = 4;

  /** The queueing time that every call is allowed, because a sound node has such hiccups. */
  private static final long MIN_QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * The most calls, sent or held, of a light client. Its target is twice as long: all clients wait
   * for the work that is in the log, and those with a flood must yield first.
   */
  private static final int LIGHT_CALLS = 256;

  /** The share of the calls in flight that a refusal leaves. */
  private static final double AFTER_REFUSAL = 0.75;

  /** How long a limit and a latency hold without new evidence, in attempt timeouts. */
  private static final int MEMORY = 2;

  private final long attemptNanos;
  private final HeldCalls held = new HeldCalls();
  private int limit = Integer.MAX_VALUE;
  private int inFlight;
  private long latencyNanos;
  private boolean largeReplies;

  /** The latency without a queue of this client's making; at most an attempt timeout. */
  private long baseNanos;

  // When each of these last happened.
  private long measuredNanos;
  private long answeredNanos;
  private long congestedNanos;
  private long refusedNanos;

  /** When the first call was sent that has ended without an outcome since one was served. */
  private long missedNanos;

  /** When the newest call was sent that has had a quick reply. */
  private long quickSentNanos;

  /**
   * An attempt that has ended.
   *
   * @param ahead the calls in flight when it began, itself included
   * @param leftNanos the time to its call's deadline when it was sent
   */
  record Sample(long sentNanos, long tookNanos, int ahead, long leftNanos) {}

  CallWindow(long attemptNanos, long nowNanos) {
    // A short attempt timeout is for finding dead nodes. Attempts at a busy one are extended.
    this.attemptNanos = Math.max(attemptNanos, KvClientBuilder.ATTEMPT_TIMEOUT.toNanos());
    this.baseNanos = this.attemptNanos;
    this.measuredNanos = nowNanos;
    this.answeredNanos = nowNanos - MEMORY * this.attemptNanos;
    this.congestedNanos = nowNanos;
    this.refusedNanos = answeredNanos;
    this.missedNanos = answeredNanos - 1;
    this.quickSentNanos = nowNanos;
  }

  HeldCalls held() {
    return held;
  }

  boolean isLimited() {
    return limit != Integer.MAX_VALUE;
  }

  boolean hasCapacity() {
    return inFlight < limit;
  }

  /** Lifts the limit if its cause is past. A flood must drain first: an election gives no signs. */
  void age(long nowNanos) {
    if (isPast(congestedNanos, nowNanos) && held.size() <= LIGHT_CALLS) {
      limit = Integer.MAX_VALUE;
    }
  }

  /** Returns the calls in flight, with this one. */
  int enter() {
    return ++inFlight;
  }

  void leave() {
    inFlight--;
  }

  /** A call was served, whose time says nothing about the queue: it has waited for an election. */
  void served(long nowNanos) {
    answeredNanos = nowNanos;
  }

  void replied(boolean large) {
    largeReplies = large;
  }

  /** Whether the last reply was large, which the size of a read does not tell. */
  boolean hasLargeReplies() {
    return largeReplies;
  }

  void answered(Sample call, long nowNanos) {
    answeredNanos = nowNanos;
    baseNanos =
        Math.min(call.ahead() <= 2 * MIN_CALLS ? attemptNanos : baseNanos, call.tookNanos());
    if (call.tookNanos() >= targetNanos(call)) {
      unanswered(call, nowNanos);
      return;
    }
    measure(call, nowNanos);
    if (call.sentNanos() - quickSentNanos > 0) {
      quickSentNanos = call.sentNanos();
    }
    if (isLimited() && limit < enough(call)) {
      limit++;
    }
  }

  /** A call has gone without an answer for as long as the sample says, at a node that lives. */
  void unanswered(Sample call, long nowNanos) {
    if (isCongested(call)) {
      measure(call, nowNanos);
    }
    unheard(call, nowNanos);
  }

  /**
   * Like {@link #unanswered}, at a silent node. That may be dead, so the wait tells nothing of the
   * latency. It may also be swamped, so the limit falls all the same.
   */
  void unheard(Sample call, long nowNanos) {
    if (isCongested(call)) {
      congestedNanos = nowNanos;
      limit = enough(call);
    }
  }

  private boolean isCongested(Sample call) {
    // A call that others have overtaken waited for something of its own, such as a lock.
    return call.sentNanos() - quickSentNanos >= 0 && call.tookNanos() >= targetNanos(call);
  }

  /** An attempt that began at this moment has run out of time, or its call has ended. */
  void missed(long sentNanos) {
    if (!isStalled()) {
      missedNanos = sentNanos;
    }
  }

  /** For how long calls have been {@link #missed}, and none served or refused; else 0. */
  long stalledNanos(long nowNanos) {
    return isStalled() ? nowNanos - missedNanos : 0;
  }

  private boolean isStalled() {
    return !answeredSince(missedNanos) && !refusedSince(missedNanos);
  }

  /** The node had no time for a call. Those that were sent together count once. */
  void refused(Sample call, long nowNanos) {
    if (call.sentNanos() - refusedNanos >= 0) {
      refusedNanos = nowNanos;
      congestedNanos = nowNanos;
      // Amid a batch of replies few calls are in flight, but those that wait take their places.
      int used = Math.min(limit, inFlight + held.size());
      limit = Math.max(MIN_CALLS, (int) (AFTER_REFUSAL * used));
    }
  }

  private void measure(Sample call, long nowNanos) {
    latencyNanos = call.tookNanos();
    measuredNanos = nowNanos;
  }

  private long targetNanos(Sample call) {
    long queue =
        Math.max(MIN_QUEUE_NANOS, Math.min(attemptNanos, call.leftNanos()) / QUEUE_DIVISOR);
    return (baseNanos + queue) * (inFlight + held.size() <= LIGHT_CALLS ? 2 : 1);
  }

  private int enough(Sample call) {
    // The constant part evens out the windows of clients, whoever came first.
    return (int)
        (MIN_CALLS + (double) call.ahead() * targetNanos(call) / Math.max(1, call.tookNanos()));
  }

  /** How long a call takes now; 0 when that is unknown. */
  long latencyNanos(long nowNanos) {
    return isPast(measuredNanos, nowNanos) ? 0 : latencyNanos;
  }

  /** Whether a node has served a call after this moment, and so is merely busy. */
  boolean answeredSince(long nanos) {
    return answeredNanos - nanos > 0;
  }

  boolean refusedSince(long nanos) {
    return refusedNanos - nanos > 0;
  }

  /** Whether a new window would serve as well. */
  boolean isUnused(long nowNanos) {
    return inFlight == 0
        && held.isEmpty()
        && isPast(measuredNanos, nowNanos)
        && isPast(missedNanos, nowNanos)
        && isPast(congestedNanos, nowNanos);
  }

  private boolean isPast(long eventNanos, long nowNanos) {
    return (nowNanos - eventNanos) / MEMORY > attemptNanos;
  }
}
