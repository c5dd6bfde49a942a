package io.silkkv.node.latency;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * When the process could not run lately, for want of a CPU or for the garbage collector. A timer
 * tells by how late it fires, so this is a sample: it misses a pause that falls between two ticks.
 * One thread ticks, and any may ask.
 */
public final class Pauses {
  /** Some seconds of the health monitor's ticks; a long pause takes only one. */
  private static final int TICKS = 128;

  /** A timer of a machine with idle CPUs is this late at times. */
  private static final long PUNCTUAL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** A call wakes several threads one after the other, and each waits as long as the timer did. */
  private static final int WAKEUPS = 4;

  /**
   * Pauses within a stretch of time.
   *
   * @param longestCpuNanos the latest tick, as far as the collector does not explain it
   * @param longestGcNanos the collector's pauses between two ticks
   */
  public record Within(long cpuNanos, long gcNanos, long longestCpuNanos, long longestGcNanos) {}

  private record Tick(
      long fromNanos, long toNanos, long nextDueNanos, long gcTotalNanos, Within pauses) {}

  private final LongUnaryOperator gcTotal;
  private final AtomicReferenceArray<@Nullable Tick> ring = new AtomicReferenceArray<>(TICKS);

  /** Written by the thread that ticks, after the ring. */
  private volatile long ticks;

  /**
   * @param gcTotal all pauses of the collector up to a time that is now
   */
  public Pauses(LongUnaryOperator gcTotal) {
    this.gcTotal = gcTotal;
  }

  /** All pauses of the collector so far. */
  public long gcNanos(long nowNanos) {
    return gcTotal.applyAsLong(nowNanos);
  }

  /** The timer has fired. */
  public void ticked(long nowNanos, long nextDueNanos) {
    long count = ticks;
    Tick last = at(count - 1);
    long gc = gcNanos(nowNanos);
    ring.set(
        (int) (count % TICKS),
        last == null
            ? new Tick(nowNanos, nowNanos, nextDueNanos, gc, new Within(0, 0, 0, 0))
            : new Tick(last.toNanos, nowNanos, nextDueNanos, gc, since(last, nowNanos, gc)));
    ticks = count + 1;
  }

  private static Within since(Tick last, long nowNanos, long gcTotalNanos) {
    long gc = gcTotalNanos - last.gcTotalNanos;
    long late = nowNanos - last.nextDueNanos - gc;
    return late < PUNCTUAL_NANOS
        ? new Within(0, gc, 0, gc)
        : new Within(Math.min(nowNanos - last.toNanos - gc, WAKEUPS * late), gc, late, gc);
  }

  private @Nullable Tick at(long tick) {
    return tick < 0 ? null : ring.get((int) (tick % TICKS));
  }

  /** Also counts a tick that is overdue now: after a pause, other threads may run before it. */
  public Within within(long fromNanos, long toNanos, long nowNanos) {
    long count = ticks;
    Tick tick = at(count - 1);
    Within sum = new Within(0, 0, 0, 0);
    if (tick != null && nowNanos - tick.nextDueNanos >= PUNCTUAL_NANOS) {
      Tick open = new Tick(tick.toNanos, nowNanos, 0, 0, since(tick, nowNanos, gcNanos(nowNanos)));
      sum = plus(sum, open, fromNanos, toNanos);
    }
    // The oldest slot may be overwritten meanwhile.
    for (long back = 2; back < TICKS && tick != null && tick.toNanos - fromNanos > 0; back++) {
      sum = plus(sum, tick, fromNanos, toNanos);
      tick = at(count - back);
    }
    return sum;
  }

  /** A tick's pauses are taken to be spread evenly over its time. */
  private static Within plus(Within sum, Tick tick, long fromNanos, long toNanos) {
    long length = tick.toNanos - tick.fromNanos;
    long overlap =
        Math.min(toNanos - tick.fromNanos, length) - Math.max(fromNanos - tick.fromNanos, 0);
    Within own = tick.pauses;
    if (overlap <= 0 || (own.cpuNanos == 0 && own.gcNanos == 0)) {
      return sum;
    }
    double part = (double) overlap / (double) length;
    return new Within(
        sum.cpuNanos + (long) (part * (double) own.cpuNanos),
        sum.gcNanos + (long) (part * (double) own.gcNanos),
        Math.max(sum.longestCpuNanos, own.longestCpuNanos),
        Math.max(sum.longestGcNanos, own.longestGcNanos));
  }
}
