package io.silkkv.ops.bench.load;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * When the collector of this JVM stopped all threads, as far as {@link #poll} was called between
 * one pause and the next. The JVM would tell of each by itself, but works for some 8 ms on that, at
 * a moment when everybody has to catch up. It tells in milliseconds, so that a pause counts as up
 * to two milliseconds longer at both ends.
 *
 * <p>It counts them from a moment during its start that it does not tell: 70 ms after that from
 * which it counts its uptime, and over a second on a busy machine. But who polls just after the end
 * of a pause knows that moment, and the earliest that fits all that was seen is nearly the right
 * one. Thread-safe.
 */
final class JvmPauses {
  private static final long ROUNDING_NANOS = 2_000_000;

  private final LongSupplier nanoClock;

  /** Collections of each collector at the last poll. */
  @GuardedBy("this")
  private final Map<GarbageCollectorMXBean, Long> collections = new HashMap<>();

  @GuardedBy("this")
  private final List<Pause> pauses = new ArrayList<>();

  /** On the clock; known with the first pause. */
  @GuardedBy("this")
  private long start;

  /** In nanoseconds since the start. */
  private record Pause(long begin, long end) {}

  /** Has seen none yet. */
  JvmPauses(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    for (var collector : ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class)) {
      // Some collectors also tell of the time in which they work beside the program.
      boolean concurrent =
          collector.getName().contains("Concurrent") || collector.getName().contains("Cycles");
      if (!concurrent) {
        collections.put(collector, collector.getCollectionCount());
      }
    }
  }

  /** Makes a pause, which tells when the JVM's time began. */
  static JvmPauses watch(LongSupplier nanoClock) {
    JvmPauses pauses = new JvmPauses(nanoClock);
    System.gc();
    pauses.poll();
    return pauses;
  }

  /** Takes note of the last pause, if there was one since the last poll. */
  synchronized void poll() {
    for (Map.Entry<GarbageCollectorMXBean, Long> known : collections.entrySet()) {
      long count = known.getKey().getCollectionCount();
      if (count > known.getValue()) {
        known.setValue(count);
        GcInfo last = known.getKey().getLastGcInfo();
        add(
            TimeUnit.MILLISECONDS.toNanos(last.getStartTime()),
            TimeUnit.MILLISECONDS.toNanos(last.getEndTime()),
            nanoClock.getAsLong());
      }
    }
  }

  /**
   * Adds a pause.
   *
   * @param begin nanoseconds since the start
   * @param end the same
   * @param told when it was heard of, on the clock
   */
  synchronized void add(long begin, long end, long told) {
    long latestStart = told - end;
    if (pauses.isEmpty() || latestStart - start < 0) {
      start = latestStart;
    }
    pauses.add(new Pause(begin - ROUNDING_NANOS, end + ROUNDING_NANOS));
  }

  /** Whether there was a pause between two times of the clock. */
  synchronized boolean between(long from, long to) {
    for (Pause pause : pauses) {
      if (start + pause.begin <= to && start + pause.end >= from) {
        return true;
      }
    }
    return false;
  }
}
