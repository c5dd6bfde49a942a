package io.silkkv.ops.bench.engine;

import io.silkkv.engine.api.EngineStats;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Tells when a SilkKV engine without writes has ended its optional compactions. An engine whose
 * writes have not earned them puts them off for an hour, which no benchmark waits for. For one
 * thread.
 */
final class QuietWork {
  /** An engine is quiet after ten seconds, and looks for work every ten. */
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

  private final LongSupplier nanoClock;
  private long movedBytes = -1;
  private long movedAt;

  QuietWork(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /**
   * @param left whether {@link EngineStats} show such work
   * @param moved what the engine's flushes and compactions have written so far
   */
  boolean hasEnded(boolean left, long moved) {
    long now = nanoClock.getAsLong();
    if (moved != movedBytes) {
      movedBytes = moved;
      movedAt = now;
    }
    return !left || now - movedAt >= TIMEOUT_NANOS;
  }
}
