package io.silkkv.engine.write;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.EngineStats.Stall;
import io.silkkv.engine.api.EngineStats.StallCause;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the write stalls of an engine and their time, by cause. A change of cause is seen at the
 * next admission, flush, compaction or tick. Thread-safe; its lock is a leaf and only taken when
 * the cause changes.
 */
final class WriteStallStatistics {
  private final LongSupplier nanoTime;
  private final Object lock = new Object();
  private volatile @Nullable StallCause current;

  @GuardedBy("lock")
  private long since;

  /** Without the time of the cause that lasts. */
  @GuardedBy("lock")
  private final Map<StallCause, Stall> ended = new EnumMap<>(StallCause.class);

  /**
   * @param nanoTime a clock that never goes back, in nanoseconds
   */
  WriteStallStatistics(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    synchronized (lock) {
      for (StallCause cause : StallCause.values()) {
        ended.put(cause, new Stall(cause, 0, 0));
      }
    }
  }

  /** Takes note of why new writes are refused now; null when they are not. */
  void note(@Nullable StallCause cause) {
    if (cause == current) {
      return;
    }
    synchronized (lock) {
      StallCause before = current;
      long now = nanoTime.getAsLong();
      if (before != null) {
        add(before, 0, now - since);
      }
      if (cause != null && cause != before) {
        add(cause, 1, 0);
      }
      since = now;
      current = cause;
    }
  }

  @GuardedBy("lock")
  private void add(StallCause cause, long count, long nanos) {
    ended.computeIfPresent(
        cause, (key, known) -> new Stall(key, known.count() + count, known.nanos() + nanos));
  }

  /** The statistics so far, one for each cause; one that lasts counts up to now. */
  List<Stall> statistics() {
    synchronized (lock) {
      long now = nanoTime.getAsLong();
      List<Stall> statistics = new ArrayList<>();
      for (Stall known : ended.values()) {
        long lasting = known.cause() == current ? now - since : 0;
        statistics.add(new Stall(known.cause(), known.count(), known.nanos() + lasting));
      }
      return List.copyOf(statistics);
    }
  }
}
