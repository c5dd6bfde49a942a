package io.silkkv.node.serve.rpc.call;

import io.silkkv.node.net.admission.Account;
import io.silkkv.node.net.admission.Admission;
import io.silkkv.node.net.admission.Admission.Decision;
import io.silkkv.node.net.admission.Admission.Load;
import io.silkkv.node.net.admission.Priority;
import io.silkkv.node.platform.latency.CallTimeline;
import io.silkkv.raftsm.queue.Caller;
import io.silkkv.raftsm.queue.Cancellable;
import org.jspecify.annotations.Nullable;

/** A call's priority at this node, and where it has waited. Thread-safe. */
public abstract class TimedCall extends Caller {
  private final Priority priority;

  /** The collector's pauses up to the arrival; set before the call is shared with other threads. */
  private long pausedBefore = Long.MAX_VALUE;

  // Below: written by the one thread that works on the call.

  private volatile int retries;
  private long routedNanos;

  /** Null until the call waits for something. */
  private volatile @Nullable CallTimeline timeline;

  TimedCall(
      @Nullable Cancellable parent,
      Account account,
      Priority priority,
      long arrivalNanos,
      long deadlineNanos,
      long socketNanos) {
    super(
        parent,
        // As a sender of their own, urgent calls do not wait behind the flood of their connection.
        priority.isUrgent() ? account.urgentSender() : account,
        throttledAs(priority),
        !priority.isUrgent(),
        arrivalNanos,
        deadlineNanos,
        socketNanos);
    this.priority = priority;
  }

  private static WritePriority throttledAs(Priority priority) {
    return switch (priority) {
      case RENEWAL -> WritePriority.URGENT;
      case BACKGROUND -> WritePriority.BACKGROUND;
      case CONTROL, STEP, FOREGROUND -> WritePriority.ORDINARY;
    };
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
    return retries == 0 ? arrivalNanos() : routedNanos;
  }

  public final CallTimeline timeline() {
    CallTimeline known = timeline;
    if (known == null) {
      known = new CallTimeline(arrivalNanos());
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

  /** Asks {@link Admission#decide} about this call. */
  public final Decision admission(Load load, long nowNanos) {
    long arrival = arrivalNanos();
    return Admission.decide(
        priority, load, deadlineNanos() - arrival, socketNanos(), nowNanos - arrival);
  }
}
