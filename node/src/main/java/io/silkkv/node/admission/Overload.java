package io.silkkv.node.admission;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.Backlog;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Tells from the time that foreground calls wait in sockets and queues whether the node gets more
 * than it can serve, and counts the calls that it sheds. A burst or a stall of a second is no
 * overload. Thread-safe.
 */
@SuppressWarnings("EnumOrdinal") // an index in memory only
public final class Overload {
  /** A call that waits this long for its turn is held up. */
  private static final long LONG_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** A period is crowded if one call in this many was held up or shed, and at least a few. */
  private static final int CROWDED_PART = 10;

  private static final int FEW_CALLS = 3;

  /** This many crowded periods begin an overload, and as many others in a row end it. */
  private static final int PERIODS = 4;

  /** A call is stale if it has left less than this part of its timeout. */
  private static final int LAST_PART = 9;

  /** In an overload, it gives way after this part to newer calls, which have a better chance. */
  private static final int FIRST_PART = 3;

  /** Why a call was not served. */
  public enum Shed {
    /** Its deadline passed before its turn. */
    EXPIRED,
    /** Its stream or call was closed before its turn. */
    CLOSED,
    /** Its answer would have come too late. */
    WAITING,
    /** It is a background call, and the node was overloaded. */
    BACKGROUND,
    /** It is a write, and flushes or compactions were behind. */
    STALL,
    /** A limit on calls or memory was reached. */
    LIMIT;

    /** The name in metrics. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final LongAdder[] shed = new LongAdder[Shed.values().length];
  private final LongAdder prompt = new LongAdder();
  private final LongAdder heldUp = new LongAdder();
  private final LongAdder served = new LongAdder();

  /** The calls in the node's sockets, each at a cost of 1. */
  @GuardedBy("sockets")
  private final Backlog sockets = new Backlog();

  // Below: confined to the thread that ticks.
  private long periodBeganNanos;
  private int crowded;
  private int calm;
  private int unserved;

  /** Written by the thread that ticks. */
  private volatile boolean overloaded;

  public Overload(long nowNanos) {
    this.periodBeganNanos = nowNanos;
    Arrays.setAll(shed, i -> new LongAdder());
  }

  /** A foreground call has been served after it had waited this long for its turn. */
  public void served(long waitedNanos) {
    (waitedNanos < LONG_WAIT_NANOS ? prompt : heldUp).increment();
    served.increment();
  }

  /** A foreground call has failed for another reason than overload, such as an election. */
  public void failed(long socketNanos) {
    if (socketNanos >= LONG_WAIT_NANOS) {
      heldUp.increment();
    }
  }

  /** A call has been shed. */
  public void count(Shed reason, boolean foreground) {
    shed[reason.ordinal()].increment();
    if (foreground && reason != Shed.CLOSED) {
      heldUp.increment();
    }
  }

  /**
   * Whether a call has waited so long in its socket that it is to be refused.
   *
   * @param backlog whether newer calls wait behind it there
   */
  public boolean isStale(long timeoutNanos, long socketNanos, boolean backlog) {
    return (overloaded && backlog)
        ? socketNanos > timeoutNanos / FIRST_PART
        : socketNanos > timeoutNanos - timeoutNanos / LAST_PART;
  }

  /** The same for a call that needs another node, whose reply would wait as long again. */
  public static boolean isStaleAtFollower(long timeoutNanos, long socketNanos) {
    return socketNanos > timeoutNanos / FIRST_PART;
  }

  /** When stale calls should come back. After a mere pause that is at once. */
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
    if (late >= FEW_CALLS && late * CROWDED_PART >= all) {
      calm = 0;
      crowded = Math.min(PERIODS, crowded + 1);
    } else {
      calm = Math.min(PERIODS, calm + 1);
      // A slow log answers its calls in batches, so a period without any proves little.
      if (calm == PERIODS || (all > 0 && crowded < PERIODS)) {
        crowded = 0;
      }
    }
    overloaded = crowded == PERIODS;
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

  public boolean isOverloaded() {
    return overloaded;
  }

  /** Calls that have been shed for a reason. */
  public long shed(Shed reason) {
    return shed[reason.ordinal()].sum();
  }
}
