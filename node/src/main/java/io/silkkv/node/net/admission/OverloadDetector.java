package io.silkkv.node.net.admission;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.queue.WaitEstimator;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Detects that the node gets more calls than it can serve, and counts those that it sheds. The only
 * evidence is waiting for what all calls share: event loops, workers and logs. A burst or a stall
 * of a second is no overload, and neither is any number of refusals at a limit. Thread-safe.
 */
@SuppressWarnings("EnumOrdinal") // an index in memory only
public final class OverloadDetector {
  /** The wait in a socket or in queues from which a call counts as held up. */
  private static final long LONG_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** The time over which calls are counted. */
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** A period is congested if one call in this many was held up. */
  private static final int CONGESTED_DIVISOR = 10;

  /** The fewest held-up calls that make a period congested. */
  private static final int FEW_CALLS = 3;

  /** This many congested periods begin an overload, and as many others in a row end it. */
  private static final int PERIODS = 4;

  private final LongAdder[] shed = new LongAdder[Shed.values().length];
  private final LongAdder prompt = new LongAdder();
  private final LongAdder heldUp = new LongAdder();
  private final LongAdder served = new LongAdder();

  /** The calls in the node's sockets, each at a cost of 1. */
  @GuardedBy("sockets")
  private final WaitEstimator sockets = new WaitEstimator();

  // Below: confined to the thread that ticks.
  private long periodBeganNanos;
  private int congested;
  private int calm;
  private int unserved;

  /** Written by the thread that ticks. */
  private volatile boolean overloaded;

  public OverloadDetector(long nowNanos) {
    this.periodBeganNanos = nowNanos;
    Arrays.setAll(shed, i -> new LongAdder());
  }

  /** A foreground call has been served after it had waited this long in queues. */
  public void served(long waitedNanos) {
    (waitedNanos < LONG_WAIT_NANOS ? prompt : heldUp).increment();
    served.increment();
  }

  /** A foreground call has waited this long: in its socket, or in queues before it failed. */
  public void waited(long waitedNanos) {
    if (waitedNanos >= LONG_WAIT_NANOS) {
      heldUp.increment();
    }
  }

  /** Calls have been shed. Only those that a standing queue left no time count as held up. */
  public void count(Shed reason, int calls, boolean foreground) {
    shed[reason.ordinal()].add(calls);
    if (foreground && reason == Shed.WAITING) {
      heldUp.add(calls);
    }
  }

  /** When calls that have waited too long in a socket should come back. */
  public long retryMillis(int calls, long nowNanos) {
    synchronized (sockets) {
      return sockets.retryMillis(calls, nowNanos);
    }
  }

  /** For one thread, several times a second. */
  public void tick(long nowNanos) {
    if (nowNanos - periodBeganNanos < PERIOD_NANOS) {
      return;
    }
    periodBeganNanos = nowNanos;
    long late = heldUp.sumThenReset();
    long all = late + prompt.sumThenReset();
    if (late >= FEW_CALLS && late * CONGESTED_DIVISOR >= all) {
      calm = 0;
      congested = Math.min(PERIODS, congested + 1);
    } else {
      calm = Math.min(PERIODS, calm + 1);
      // A slow log answers its calls in batches, so a period without any proves little.
      if (calm == PERIODS || (all > 0 && congested < PERIODS)) {
        congested = 0;
      }
    }
    overloaded = congested == PERIODS;
    measureSockets(nowNanos);
  }

  private void measureSockets(long nowNanos) {
    long calls = served.sumThenReset();
    // A period between two batches counts with the next one. Alone it would look like a standstill.
    unserved = calls > 0 ? 0 : Math.min(PERIODS, unserved + 1);
    synchronized (sockets) {
      if (!overloaded) {
        sockets.drained();
      } else if (calls > 0 || unserved == PERIODS) {
        sockets.served(Math.max(1, calls), nowNanos);
      }
    }
  }

  /**
   * What a call competes with that arrives now.
   *
   * @param backlog whether newer calls wait behind it in its connection
   * @param otherwise the answer if the node is not overloaded
   */
  public Admission.Load load(boolean backlog, Admission.Load otherwise) {
    if (!overloaded) {
      return otherwise;
    }
    return backlog ? Admission.Load.FLOOD : Admission.Load.OVERLOAD;
  }

  public boolean isOverloaded() {
    return overloaded;
  }

  /** Calls that have been shed for a reason. */
  public long shed(Shed reason) {
    return shed[reason.ordinal()].sum();
  }
}
