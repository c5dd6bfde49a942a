package io.silkkv.node.request;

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
    /** A limit on calls, memory or the engine's backlog was reached. */
    LIMIT;

    /** The name in metrics. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final LongAdder[] shed = new LongAdder[Shed.values().length];
  private final LongAdder prompt = new LongAdder();
  private final LongAdder heldUp = new LongAdder();

  // Below: confined to the thread that ticks.
  private long periodBeganNanos;
  private int crowded;
  private int calm;

  /** Written by the thread that ticks. */
  private volatile boolean overloaded;

  public Overload(long nowNanos) {
    this.periodBeganNanos = nowNanos;
    Arrays.setAll(shed, i -> new LongAdder());
  }

  /** A foreground call has been served after it had waited this long for its turn. */
  public void served(long waitedNanos) {
    (waitedNanos < LONG_WAIT_NANOS ? prompt : heldUp).increment();
  }

  /** A call has been shed. */
  public void count(Shed reason, boolean foreground) {
    shed[reason.ordinal()].increment();
    if (foreground && reason != Shed.CLOSED) {
      heldUp.increment();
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
  }

  public boolean isOverloaded() {
    return overloaded;
  }

  /** Calls that have been shed for a reason. */
  public long shed(Shed reason) {
    return shed[reason.ordinal()].sum();
  }
}
