package io.silkkv.engine.compaction;

import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The two clocks that a node's engines share. Thread-safe.
 *
 * @param wall only for the dates of files, which outlast the process. It may be set at any time
 * @param nanoTime for every duration
 * @param startNanos when the node started, by {@code nanoTime}
 */
public record EngineClocks(InstantSource wall, LongSupplier nanoTime, long startNanos) {
  /** Seconds since the start. They never go back. */
  public long uptimeSeconds() {
    return TimeUnit.NANOSECONDS.toSeconds(nanoTime.getAsLong() - startNanos);
  }
}
