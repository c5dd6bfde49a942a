package io.silkkv.node.rpc.call;

import io.silkkv.raftsm.Caller;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;

/**
 * Decides the race between the log and the deadline for a queued write. Only one of them gets it,
 * so a write that times out in the queue is certainly not applied. Thread-safe.
 */
public abstract class WithdrawableCall implements Caller {
  private static final AtomicReferenceFieldUpdater<WithdrawableCall, Logging> LOGGING =
      AtomicReferenceFieldUpdater.newUpdater(WithdrawableCall.class, Logging.class, "logging");

  /** The log and the deadline compete for a write that is {@code QUEUED}. */
  private enum Logging {
    /** Not queued: either not proposed yet, or already in the log. */
    OPEN,
    QUEUED,
    /** It will never be in an entry. */
    WITHDRAWN
  }

  /** Leaves {@code QUEUED} only through {@link #LOGGING}. */
  private volatile Logging logging = Logging.OPEN;

  /** Whether nobody waits for its result any more. */
  abstract boolean hasGivenUp();

  /** Its command is about to wait for a log entry. For the one thread that works on the call. */
  public final void awaitsEntry() {
    LOGGING.compareAndSet(this, Logging.OPEN, Logging.QUEUED);
  }

  @Override
  public final boolean claim() {
    if (logging == Logging.QUEUED && hasGivenUp()) {
      return !withdraw();
    }
    LOGGING.compareAndSet(this, Logging.QUEUED, Logging.OPEN);
    return logging != Logging.WITHDRAWN;
  }

  /** Keeps a command that waits for an entry out of the log; false if that is not certain. */
  final boolean withdraw() {
    LOGGING.compareAndSet(this, Logging.QUEUED, Logging.WITHDRAWN);
    return logging == Logging.WITHDRAWN;
  }
}
