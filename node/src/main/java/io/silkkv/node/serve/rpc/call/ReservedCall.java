package io.silkkv.node.serve.rpc.call;

import io.silkkv.node.net.admission.Account;
import io.silkkv.node.net.admission.MemoryPool;
import io.silkkv.node.net.admission.Priority;
import io.silkkv.raftsm.queue.Cancellable;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * The memory of a call: its request and the values read for it. Both stay reserved for as long as
 * the caller, a queue or the log holds the call. Thread-safe.
 */
public abstract class ReservedCall extends TimedCall {
  private static final AtomicIntegerFieldUpdater<ReservedCall> HOLDERS =
      AtomicIntegerFieldUpdater.newUpdater(ReservedCall.class, "holders");

  /** A node's own calls are few and small, and must not fail because of clients. */
  static final Account OWN = new Account(new MemoryPool("own", Long.MAX_VALUE), () -> {});

  private final StreamCall call;

  private final Account account;

  /** For the request and the values read for it, until the last holder lets go. */
  private final Account.Reservation memory;

  /** The call that this one is a part of, and whose reservation it shares. */
  private final @Nullable ReservedCall parent;

  /** Who counts this call while it waits; set before the call is shared with other threads. */
  private volatile @Nullable InFlight waitingIn;

  /** Its number among the calls that have waited there; set with {@link #waitingIn}. */
  private long waitNumber;

  /** How many still have the call: its caller, and the log or a queue. See {@link #HOLDERS}. */
  private volatile int holders = 1;

  /** Written by the one thread that reads for the call. */
  private volatile long valueBytes;

  ReservedCall(
      StreamCall call,
      Account account,
      @Nullable ReservedCall parent,
      @Nullable Cancellable stream,
      long arrivalNanos,
      long deadlineNanos,
      long socketNanos) {
    super(
        parent == null ? stream : parent,
        account,
        Priority.of(call, StreamCalls.header(call)),
        arrivalNanos,
        deadlineNanos,
        socketNanos);
    this.call = call;
    this.account = account;
    this.parent = parent;
    this.memory = parent == null ? account.open() : parent.memory;
  }

  public final StreamCall call() {
    return call;
  }

  public final Account account() {
    return account;
  }

  /** Whether this node makes it for itself. */
  public final boolean isOwn() {
    return account.equals(OWN);
  }

  /** Reserves for the request, which is about to wait; false when the memory is used up. */
  final boolean reserveRequest() {
    // The keys of a part are the same objects as those of its parent.
    return memory.tryAdd(
        parent == null
            ? Footprint.of(call)
            : Footprint.CALL_BYTES + 3L * call.getPart().getStep().size());
  }

  /**
   * Reserves for what is read for the call.
   *
   * @throws CallRefusedException when the memory is used up
   */
  public final void reserveValues(long bytes) {
    long before = valueBytes;
    valueBytes = before + bytes;
    if (!memory.tryAdd(bytes)) {
      throw new CallRefusedException(account.pool().overloaded());
    }
  }

  /** What {@link #reserveValues} was asked for. */
  public final long valueBytes() {
    return valueBytes;
  }

  /** Frees the reservation for what was read, and forgets the size. */
  final void dropValues() {
    memory.remove(valueBytes);
    valueBytes = 0;
  }

  /** Ends the caller's own hold, because the call is answered. */
  final void release(StreamReply.Builder reply) {
    InFlight counter = waitingIn;
    if (counter != null) {
      counter.answered(this);
    }
    if (valueBytes > 0 && !reply.hasError()) {
      // The reply is charged for them from here on.
      memory.remove(valueBytes);
    }
    letGo();
  }

  /** Whether the call was admitted to wait. */
  final boolean waits() {
    return waitingIn != null;
  }

  final void waitIn(InFlight counter, long number) {
    waitNumber = number;
    waitingIn = counter;
  }

  final long waitNumber() {
    return waitNumber;
  }

  /**
   * Counts an admitted call until {@link #letGo}, also when its caller gives up: its bytes are
   * still there.
   *
   * @return false, and nothing is to be let go, when the call is answered already
   */
  public final boolean hold() {
    int before = holders;
    while (before > 0 && !HOLDERS.compareAndSet(this, before, before + 1)) {
      before = holders;
    }
    return before > 0;
  }

  /** The opposite of {@link #hold}. */
  public final void letGo() {
    InFlight counter = waitingIn;
    if (HOLDERS.decrementAndGet(this) == 0) {
      if (parent == null) {
        memory.close();
      } else {
        parent.letGo();
      }
      if (counter != null) {
        counter.forget(this);
      }
    }
  }
}
