package io.silkkv.ops.bench.generator;

import java.util.concurrent.atomic.LongAdder;

/** Tells early that a {@link Drive} cannot keep its limit any more. Thread-safe. */
final class TailLimit {
  /**
   * With so many slow calls, some window has more than one in a hundred, even if the run ends at
   * once: windows that cover a run are together less than twice as long.
   */
  private static final double SLOW_SHARE = 0.02;

  private final double limitNanos;
  private final double mostSlow;
  private final LongAdder slow = new LongAdder();
  private volatile boolean failed;

  TailLimit(Drive drive) {
    this.limitNanos = drive.p99LimitMillis() * 1e6;
    this.mostSlow =
        SLOW_SHARE
            * drive.phases().stream()
                .mapToDouble(phase -> phase.seconds() * phase.opsPerSecond())
                .sum();
  }

  void count(long latencyNanos, boolean succeeded) {
    if (!succeeded) {
      failed = true;
    } else if (latencyNanos > limitNanos) {
      slow.increment();
    }
  }

  boolean isBroken() {
    return limitNanos > 0 && (failed || slow.sum() > mostSlow);
  }
}
