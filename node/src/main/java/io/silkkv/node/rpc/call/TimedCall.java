package io.silkkv.node.rpc.call;

import io.silkkv.node.admission.Admission;
import io.silkkv.node.admission.Admission.Decision;
import io.silkkv.node.admission.Admission.Load;
import io.silkkv.node.admission.Priority;
import io.silkkv.node.latency.Timeline;
import io.silkkv.raftsm.Backlog.Forecast;
import org.jspecify.annotations.Nullable;

/** The times of a call: its arrival, its deadline, and where it has waited. Thread-safe. */
public abstract class TimedCall extends WithdrawableCall {
  private final Priority priority;

  private final long deadlineNanos;

  /** An upper bound of its wait before its arrival. */
  private final long socketNanos;

  /** The collector's pauses up to the arrival; set before the call is shared with other threads. */
  private long pausedBefore = Long.MAX_VALUE;

  // Below: written by the one thread that works on the call.
  private volatile long arrivalNanos;
  private volatile boolean freesRoom;
  private volatile int retries;
  private long routedNanos;

  /** Null until the call waits for something. */
  private volatile @Nullable Timeline timeline;

  TimedCall(Priority priority, long arrivalNanos, long deadlineNanos, long socketNanos) {
    this.priority = priority;
    this.arrivalNanos = arrivalNanos;
    this.deadlineNanos = deadlineNanos;
    this.socketNanos = socketNanos;
  }

  final void countRetry(long nowNanos) {
    routedNanos = nowNanos;
    int before = retries;
    retries = before + 1;
  }

  /** How often it has started over. */
  public final int retries() {
    return retries;
  }

  /** When it was last routed: at its arrival, or when it last started over. */
  public final long routedNanos() {
    return retries == 0 ? arrivalNanos : routedNanos;
  }

  public final long arrivalNanos() {
    return arrivalNanos;
  }

  /** Its turn has come. The wait for that was asked for, so it is no part of its latency. */
  public final void arrivesAgain(long nowNanos) {
    arrivalNanos = nowNanos;
  }

  /** It is a write that a full disk takes, such as a delete. No write rate may refuse it. */
  public final void freesRoom() {
    freesRoom = true;
  }

  public final Timeline timeline() {
    Timeline known = timeline;
    if (known == null) {
      known = new Timeline(arrivalNanos);
      timeline = known;
    }
    return known;
  }

  public final boolean hasTimeline() {
    return timeline != null;
  }

  /** Takes over the timeline of the part that this call has waited for last. */
  public final void endsWith(TimedCall part) {
    timeline = part.timeline;
  }

  public final long pausedBefore() {
    return pausedBefore;
  }

  public final void pausedBefore(long nanos) {
    pausedBefore = nanos;
  }

  public final Priority priority() {
    return priority;
  }

  @Override
  public final Rank rank() {
    if (priority == Priority.RENEWAL || freesRoom) {
      return Rank.URGENT;
    }
    return priority == Priority.BACKGROUND ? Rank.BACKGROUND : Rank.ORDINARY;
  }

  @Override
  public final long deadlineNanos() {
    return deadlineNanos;
  }

  public final long socketNanos() {
    return socketNanos;
  }

  @Override
  public final boolean hasTime(long nowNanos, @Nullable Forecast queue) {
    return admission(Load.NONE, nowNanos, queue) == Decision.SERVE;
  }

  /** Asks {@link Admission#decide} about this call. */
  public final Decision admission(Load load, long nowNanos, @Nullable Forecast queue) {
    long arrival = arrivalNanos;
    return Admission.decide(
        priority, load, deadlineNanos - arrival, socketNanos, nowNanos - arrival, queue);
  }
}
