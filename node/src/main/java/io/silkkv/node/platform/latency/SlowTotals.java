package io.silkkv.node.platform.latency;

import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;

/** Adds up all slow calls, of which the {@link SlowLog} shows only a few. Thread-safe. */
@SuppressWarnings("EnumOrdinal") // an index in memory only
public final class SlowTotals {
  /** What counts as slow while the slow log is off. */
  private static final Duration USUAL_THRESHOLD = Duration.ofMillis(100);

  /**
   * The slow calls of a period of time.
   *
   * @param forOthers those of them that another node had taken from its client
   * @param nanos their time together, in the stages that had any
   */
  public record Sum(long calls, long forOthers, long slowestNanos, Map<Stage, Long> nanos) {}

  private final long thresholdNanos;
  private final LongAdder calls = new LongAdder();
  private final LongAdder forOthers = new LongAdder();
  private final LongAccumulator slowest = new LongAccumulator(Math::max, 0);
  private final LongAdder[] nanos = new LongAdder[Stage.ALL.size()];

  /**
   * @param threshold that of the slow log
   */
  public SlowTotals(Duration threshold) {
    this.thresholdNanos = (threshold.isZero() ? USUAL_THRESHOLD : threshold).toNanos();
    Arrays.setAll(nanos, stage -> new LongAdder());
  }

  public boolean isSlow(long tookNanos) {
    return tookNanos >= thresholdNanos;
  }

  public void add(Breakdown waits, boolean forAnotherNode) {
    calls.increment();
    forOthers.add(forAnotherNode ? 1 : 0);
    slowest.accumulate(waits.totalNanos());
    for (Stage stage : Stage.ALL) {
      if (waits.nanos(stage) > 0) {
        nanos[stage.ordinal()].add(waits.nanos(stage));
      }
    }
  }

  /** What was added since the last call. For one thread. */
  public Sum take() {
    Map<Stage, Long> stages = new EnumMap<>(Stage.class);
    for (Stage stage : Stage.ALL) {
      stages.put(stage, nanos[stage.ordinal()].sumThenReset());
    }
    stages.values().removeIf(time -> time == 0);
    return new Sum(calls.sumThenReset(), forOthers.sumThenReset(), slowest.getThenReset(), stages);
  }
}
