package io.silkkv.node.serve.rpc.call;

import io.silkkv.node.net.admission.Account;
import io.silkkv.node.net.admission.Priority;
import io.silkkv.node.net.admission.Shed;
import io.silkkv.v1.ErrorDetail;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The calls of this node that wait for something: a log entry, a file, another node. Bounds their
 * number and bytes, reserves their memory, and ends those whose deadline passes. Calls that are
 * answered at once never get here. Thread-safe.
 */
public final class InFlight {
  private static final Logger LOG = LoggerFactory.getLogger(InFlight.class);

  /** A light connection has at most one in this many of the calls that may wait. */
  private static final int LIGHT_PART = 1024;

  /**
   * The order in which callers are told. It leaves no tie to identity hashes, which a simulation
   * could not repeat: the parts of a call, and calls that arrive together, share a deadline.
   */
  private static final Comparator<PendingCall> OLDEST_FIRST =
      Comparator.comparingLong(PendingCall::waitNumber);

  private final int maxCalls;
  private final long maxBytes;

  /** Requests that are still needed, also by the log alone, and their bytes. */
  private final AtomicInteger held = new AtomicInteger();

  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong admissions = new AtomicLong();
  private final Set<PendingCall> waiting = ConcurrentHashMap.newKeySet();

  /**
   * @param maxBytes limit of the requests' serialized bytes
   */
  public InFlight(int maxCalls, long maxBytes) {
    this.maxCalls = maxCalls;
    this.maxBytes = maxBytes;
  }

  /**
   * Lets a call wait; it leaves when it is answered and the log does not have it either. To be
   * called before another thread can answer it. A call that waits already stays.
   *
   * @return false, with the call answered OVERLOADED, when too much waits
   */
  public boolean admit(PendingCall call) {
    if (call.waits()) {
      return true;
    }
    int size = call.call().getSerializedSize();
    int calls = held.incrementAndGet();
    long total = bytes.addAndGet(size);
    call.account().waitingCalls().incrementAndGet();
    // Background calls are refused first. Not their parts: held calls would keep them from ending.
    int parts = call.priority() == Priority.BACKGROUND && !call.isPart() ? 2 : 1;
    boolean tooMany = calls > maxCalls / parts;
    boolean withinTwice = calls <= 2L * maxCalls && total <= 2 * maxBytes;
    if ((tooMany || total > maxBytes / parts)
        && !isLight(call.account())
        && !(withinTwice && call.priority().isUrgent())) {
      forget(call);
      call.fail(
          CallErrors.overloaded(
              "this node has "
                  + (tooMany ? maxCalls / parts + " calls" : maxBytes / parts + " request bytes")
                  + " in flight, its limit"
                  + (parts > 1 ? " for background calls" : "")
                  + "; send less at a time"));
      return false;
    }
    if (!call.reserveRequest() && !(withinTwice && call.finishes())) {
      forget(call);
      call.fail(call.account().pool().overloaded());
      return false;
    }
    call.waitIn(this, admissions.incrementAndGet());
    waiting.add(call);
    return true;
  }

  /** Whether a connection has too few calls to be what fills the node or one of its queues. */
  public boolean isLight(Account connection) {
    return connection.waitingCalls().get() <= maxCalls / LIGHT_PART;
  }

  /** Called by a call when it is answered: its deadline does not matter any more. */
  void answered(ReservedCall call) {
    waiting.remove(call);
  }

  /** Ends the calls whose deadline has passed, the oldest first, and sends keepalives. */
  public void expire(long nowNanos) {
    if (waiting.isEmpty()) {
      return;
    }
    List<PendingCall> late = new ArrayList<>();
    List<PendingCall> slow = new ArrayList<>();
    for (PendingCall call : waiting) {
      if (nowNanos - call.deadlineNanos() >= 0) {
        late.add(call);
      } else if (nowNanos - call.arrivalNanos() + call.socketNanos()
          >= PendingCall.KEEPALIVE_NANOS) {
        slow.add(call);
      }
    }
    slow.sort(OLDEST_FIRST);
    slow.forEach(call -> call.keepAlive(nowNanos));
    late.sort(OLDEST_FIRST);
    late.forEach(call -> tell(call, () -> expire(call)));
  }

  private static void expire(PendingCall call) {
    if (call.withdraw()) {
      call.shed(Shed.EXPIRED, CallErrors.deadlineAlreadyPassed());
    } else {
      call.fail(CallErrors.deadlineExceeded(call));
    }
  }

  /** Ends all calls; for the node's stop. */
  public void failAll(Function<PendingCall, ErrorDetail> error) {
    for (PendingCall call : waiting.stream().sorted(OLDEST_FIRST).toList()) {
      tell(call, () -> call.fail(error.apply(call)));
    }
  }

  /** One client that cannot be told must not keep the others from being told. */
  private static void tell(PendingCall call, Runnable failure) {
    try {
      failure.run();
    } catch (RuntimeException e) {
      LOG.warn("A caller could not be told that its {} has failed", call.call().getCallCase(), e);
    }
  }

  /** Calls that wait for their answer. */
  public int count() {
    return waiting.size();
  }

  /** Called by a call when nobody needs its request any more. */
  void forget(ReservedCall call) {
    call.account().waitingCalls().decrementAndGet();
    held.decrementAndGet();
    bytes.addAndGet(-call.call().getSerializedSize());
  }
}
