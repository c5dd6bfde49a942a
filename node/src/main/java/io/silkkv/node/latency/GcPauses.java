package io.silkkv.node.latency;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * How long the collector has paused this process so far, in whole milliseconds. The JVM's
 * notifications come after the paused calls are answered, so its counters are asked instead. An
 * answer is good for a millisecond, as no pause that counts fits in between. Thread-safe: threads
 * that ask the JVM at the same moment get the same answer.
 */
public final class GcPauses {
  private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final LongSupplier pausedMillis;

  private volatile long askedNanos;
  private volatile long totalNanos;

  GcPauses(LongSupplier pausedMillis, long nowNanos) {
    this.pausedMillis = pausedMillis;
    this.askedNanos = nowNanos - FRESH_NANOS;
  }

  /** Without the cycles of ZGC and Shenandoah, which run beside the program. */
  public static GcPauses ofThisProcess(long nowNanos) {
    GarbageCollectorMXBean[] pausing =
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(collector -> !collector.getName().endsWith("Cycles"))
            .toArray(GarbageCollectorMXBean[]::new);
    return new GcPauses(() -> millis(pausing), nowNanos);
  }

  private static long millis(GarbageCollectorMXBean[] collectors) {
    long sum = 0;
    for (GarbageCollectorMXBean collector : collectors) {
      sum += collector.getCollectionTime();
    }
    return sum;
  }

  /** All pauses up to now. */
  public long totalNanos(long nowNanos) {
    if (nowNanos - askedNanos >= FRESH_NANOS) {
      totalNanos = TimeUnit.MILLISECONDS.toNanos(pausedMillis.getAsLong());
      askedNanos = nowNanos;
    }
    return totalNanos;
  }
}
