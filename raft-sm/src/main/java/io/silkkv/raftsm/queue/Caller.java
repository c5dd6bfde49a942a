package io.silkkv.raftsm.queue;

import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * Who waits for a command or a read: all that a queue needs to know of a call. A node's calls
 * extend it, so that a call is one object. Every method is final and takes no lock, so a queue may
 * use it under its own lock, and never runs code of the layers above it.
 *
 * <p>It also decides the race between the log and the deadline for a queued write. The log {@link
 * #claim claims} the write, the deadline {@link #withdraw withdraws} it, and only one of them
 * succeeds. So a write that times out in a queue is certainly not applied.
 *
 * <p>Thread-safe. Times are of the node's nanosecond clock.
 */
public class Caller extends Cancellable {
  /** One part in this many of a timeout is reserved for the reply's way back. */
  private static final int REPLY_DIVISOR = 16;

  private static final AtomicIntegerFieldUpdater<Caller> ANSWERED =
      AtomicIntegerFieldUpdater.newUpdater(Caller.class, "answered");

  private static final AtomicReferenceFieldUpdater<Caller, Logging> LOGGING =
      AtomicReferenceFieldUpdater.newUpdater(Caller.class, Logging.class, "logging");

  /** The order in which a throttle passes commands on, from the first to the last. */
  public enum WritePriority {
    /** Renews locks or ephemeral keys, which are lost if it comes late, or frees a full disk. */
    URGENT,
    ORDINARY,
    /** Gets what the others leave. */
    BACKGROUND
  }

  /** The log and the deadline compete for a write that is {@code QUEUED}. */
  private enum Logging {
    /** Not queued: either not proposed yet, or already in the log. */
    OPEN,
    QUEUED,
    /** It will never be in an entry. */
    WITHDRAWN
  }

  private final Object sender;
  private final boolean sheddable;
  private final long deadlineNanos;
  private final long socketNanos;

  // Written by the one thread that works on the call.
  private volatile long arrivalNanos;
  private volatile WritePriority priority;

  /** 0 until answered. Written only through {@link #ANSWERED}. */
  @SuppressWarnings("UnusedVariable")
  private volatile int answered;

  /** Leaves {@code QUEUED} only through {@link #LOGGING}. */
  private volatile Logging logging = Logging.OPEN;

  /**
   * @param parent its stream, or the call that it is a part of
   * @param sender such as a client's connection; senders share each queue evenly
   * @param sheddable whether a forecast may refuse it before its deadline
   * @param deadlineNanos when it stops waiting, if it has sent the call just at its arrival
   * @param socketNanos how much earlier it may have sent it
   */
  public Caller(
      @Nullable Cancellable parent,
      Object sender,
      WritePriority priority,
      boolean sheddable,
      long arrivalNanos,
      long deadlineNanos,
      long socketNanos) {
    super(parent);
    this.sender = sender;
    this.priority = priority;
    this.sheddable = sheddable;
    this.arrivalNanos = arrivalNanos;
    this.deadlineNanos = deadlineNanos;
    this.socketNanos = socketNanos;
  }

  /** The part of a timeout that is reserved for the reply's way back. */
  public static long replyNanos(long timeoutNanos) {
    return timeoutNanos / REPLY_DIVISOR;
  }

  public final Object sender() {
    return sender;
  }

  public final WritePriority writePriority() {
    return priority;
  }

  /** From now on no write rate refuses it. */
  public final void makeUrgent() {
    priority = WritePriority.URGENT;
  }

  public final long arrivalNanos() {
    return arrivalNanos;
  }

  /** A delay that the call has asked for is over. That is no part of its latency. */
  public final void arrivesAgain(long nowNanos) {
    arrivalNanos = nowNanos;
  }

  public final long deadlineNanos() {
    return deadlineNanos;
  }

  /** An upper bound of its wait before its arrival. */
  public final long socketNanos() {
    return socketNanos;
  }

  /**
   * Whether it is still worth serving. Outside a standing queue, only its deadline decides: the
   * time in the socket is an estimate, whose error must not make an idle node refuse a call.
   *
   * @param queue see {@link WaitEstimator#forecast}
   */
  public final boolean hasTime(long nowNanos, WaitEstimator.@Nullable Forecast queue) {
    long arrival = arrivalNanos;
    long timeout = deadlineNanos - arrival;
    long elapsed = nowNanos - arrival;
    if (elapsed >= timeout) {
      return false;
    }
    if (queue == null || !sheddable) {
      return true;
    }
    // Not all of it, or one stall would keep all later calls from showing that it is over.
    long reserve = Math.min(timeout - timeout / 4, queue.serviceNanos() + replyNanos(timeout));
    return socketNanos + elapsed + queue.waitNanos() <= timeout - reserve;
  }

  public final boolean isAnswered() {
    return answered != 0;
  }

  /** Returns whether this is the first answer. */
  protected final boolean markAnswered() {
    return ANSWERED.compareAndSet(this, 0, 1);
  }

  /** Its command is about to wait for a log entry. For the one thread that works on the call. */
  public final void awaitsEntry() {
    LOGGING.compareAndSet(this, Logging.OPEN, Logging.QUEUED);
  }

  /**
   * Its command is about to enter the log.
   *
   * @return false if nobody waits for it any more; the command must then be dropped
   */
  public final boolean claim() {
    if (logging == Logging.QUEUED && (isAnswered() || isCancelled())) {
      return !withdraw();
    }
    LOGGING.compareAndSet(this, Logging.QUEUED, Logging.OPEN);
    return logging != Logging.WITHDRAWN;
  }

  /** Keeps a command that waits for an entry out of the log; false if that is not certain. */
  public final boolean withdraw() {
    LOGGING.compareAndSet(this, Logging.QUEUED, Logging.WITHDRAWN);
    return logging == Logging.WITHDRAWN;
  }
}
