package io.silkkv.node.platform.latency;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * When the process could not run lately, for want of a CPU or for the garbage collector. A timer
 * tells by how late it fires, so it misses a wait for a CPU that falls between two ticks. The
 * collector's counters are asked, because its notifications come after the paused calls are
 * answered. One thread ticks, and any may ask.
 */
public final class ProcessPauses {
  /** The timer's period. It meets all phases of a CPU quota, whose period is usually 100 ms. */
  public static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1) / 16;

  /** Some seconds; a long pause takes only one. */
  private static final int TICKS = 128;

  /** The collector counts whole milliseconds, so its answer is good for one. */
  private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** A timer of a machine with idle CPUs is this late at times. */
  private static final long PUNCTUAL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** A call wakes several threads one after the other, and each waits as long as the timer did. */
  private static final int WAKEUPS = 4;

  private static final Within NONE = new Within(0, 0, 0, 0);

  /**
   * Pauses within a period of time.
   *
   * @param longestCpuNanos the latest tick, as far as the collector does not explain it
   * @param longestGcNanos the collector's pauses between two ticks
   */
  public record Within(long cpuNanos, long gcNanos, long longestCpuNanos, long longestGcNanos) {}

  /** How late the timer was, for whatever reason. */
  public record Lateness(long meanNanos, long longestNanos) {}

  private record Tick(
      long fromNanos, long toNanos, long lateNanos, long gcTotalNanos, Within pauses, int span) {
    /** The ticks that a pause has swallowed are skipped. */
    long nextDueNanos() {
      return toNanos + span * TICK_NANOS - lateNanos % TICK_NANOS;
    }
  }

  private final LongSupplier gcMillis;
  private final AtomicReferenceArray<@Nullable Tick> ring = new AtomicReferenceArray<>(TICKS);

  /** Written by the thread that ticks, after the ring. */
  private volatile long ticks;

  // Threads that ask the collector at the same moment write the same.
  private volatile long gcAskedNanos;
  private volatile long gcTotalNanos;

  /**
   * @param gcMillis all pauses of the collector so far
   */
  public ProcessPauses(LongSupplier gcMillis, long nowNanos) {
    this.gcMillis = gcMillis;
    this.gcAskedNanos = nowNanos - FRESH_NANOS;
  }

  /** Without the cycles of ZGC and Shenandoah, which run beside the program. */
  public static ProcessPauses ofThisProcess(long nowNanos) {
    GarbageCollectorMXBean[] pausing =
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(collector -> !collector.getName().endsWith("Cycles"))
            .toArray(GarbageCollectorMXBean[]::new);
    return new ProcessPauses(() -> millis(pausing), nowNanos);
  }

  private static long millis(GarbageCollectorMXBean[] collectors) {
    long sum = 0;
    for (GarbageCollectorMXBean collector : collectors) {
      sum += collector.getCollectionTime();
    }
    return sum;
  }

  /** All pauses of the collector so far. */
  public long gcNanos(long nowNanos) {
    if (nowNanos - gcAskedNanos >= FRESH_NANOS) {
      gcTotalNanos = TimeUnit.MILLISECONDS.toNanos(gcMillis.getAsLong());
      gcAskedNanos = nowNanos;
    }
    return gcTotalNanos;
  }

  /** The timer has fired. Returns when it is due next. */
  @CanIgnoreReturnValue
  public long ticked(long nowNanos) {
    return ticked(nowNanos, 1);
  }

  /**
   * For a node that has no calls which a pause could hold up.
   *
   * @param span the periods until the next tick
   */
  public long ticked(long nowNanos, int span) {
    long count = ticks;
    Tick last = at(count - 1);
    Tick tick =
        last == null
            ? new Tick(nowNanos, nowNanos, 0, gcNanos(nowNanos), NONE, span)
            : after(last, nowNanos, span);
    ring.set((int) (count % TICKS), tick);
    ticks = count + 1;
    return tick.nextDueNanos();
  }

  private Tick after(Tick last, long nowNanos, int span) {
    long gcTotal = gcNanos(nowNanos);
    long gc = gcTotal - last.gcTotalNanos;
    long late = Math.max(0, nowNanos - last.nextDueNanos());
    long wait = late - gc < PUNCTUAL_NANOS ? 0 : late - gc;
    long cpu = wait == 0 ? 0 : Math.min(nowNanos - last.toNanos - gc, WAKEUPS * wait);
    return new Tick(last.toNanos, nowNanos, late, gcTotal, new Within(cpu, gc, wait, gc), span);
  }

  private @Nullable Tick at(long tick) {
    return tick < 0 ? null : ring.get((int) (tick % TICKS));
  }

  /** Also counts a tick that is overdue now: after a pause, other threads may run before it. */
  public Within within(long fromNanos, long toNanos, long nowNanos) {
    long count = ticks;
    Tick tick = at(count - 1);
    Within sum = NONE;
    if (tick != null && nowNanos - tick.nextDueNanos() >= PUNCTUAL_NANOS) {
      sum = plus(sum, after(tick, nowNanos, 1), fromNanos, toNanos);
    }
    // The oldest slot may be overwritten meanwhile.
    for (long back = 2; back < TICKS && tick != null && tick.toNanos - fromNanos > 0; back++) {
      sum = plus(sum, tick, fromNanos, toNanos);
      tick = at(count - back);
    }
    return sum;
  }

  /**
   * Of the ticks after a moment. Each that a pause has swallowed counts, like each call that came
   * meanwhile. For the thread that ticks.
   */
  public Lateness latenessSince(long fromNanos) {
    long due = 0;
    long sum = 0;
    long longest = 0;
    Tick tick = at(ticks - 1);
    for (long back = 2; back < TICKS && tick != null && tick.toNanos - fromNanos > 0; back++) {
      for (long late = tick.lateNanos; late >= 0; late -= TICK_NANOS) {
        sum += late;
        due++;
      }
      longest = Math.max(longest, tick.lateNanos);
      tick = at(ticks - back);
    }
    return new Lateness(sum / Math.max(1, due), longest);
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
