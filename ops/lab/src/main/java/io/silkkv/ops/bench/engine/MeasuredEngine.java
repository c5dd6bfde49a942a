package io.silkkv.ops.bench.engine;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.ops.bench.load.LoadTarget;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A storage engine in this process that is loaded and looked into. Its methods here may be called
 * beside the load.
 */
interface MeasuredEngine extends LoadTarget {

  /**
   * Counts since the engine was opened.
   *
   * @param writtenBytes bytes that flushes and compactions wrote
   * @param clientReadBytes bytes of blocks that gets and scans did not find in the cache
   * @param stallNanos time in which the engine made writes wait
   * @param bytesByClass bytes read and written by class of traffic
   */
  record Counters(
      long writtenBytes,
      long clientReadBytes,
      long stallNanos,
      SortedMap<String, Long> bytesByClass) {}

  Counters counters() throws Exception;

  /** Bytes that wait to be flushed or compacted now. */
  long debtBytes() throws Exception;

  /** Whether no background work runs or waits, nor begins when nothing is written for a while. */
  boolean isSettled() throws Exception;

  /** Whether no background work runs or waits now. */
  default boolean isIdle() throws Exception {
    return isSettled();
  }

  /** Bytes of files that nobody needs any more and that are removed bit by bit. */
  default long obsoleteBytes() throws Exception {
    return 0;
  }

  /** Whether background work is off, so that waiting for it would not end. */
  default boolean debtNeverShrinks() {
    return false;
  }

  /** Called once, between the warm-up and the measured phase, when the tree has settled. */
  default void beforeMeasuring() throws Exception {}

  /** What the device can do, measured with the limit in force; for systems that ask for it. */
  default void calibrate(DeviceBudget budget) {}

  /**
   * Bandwidths by which the engine schedules its work at this moment, in bytes per second: T, C, I
   * and floors; none for systems that know no such thing.
   */
  default SortedMap<String, Double> bandwidths() {
    return new TreeMap<>();
  }

  /** Makes durable what is in memory, and waits for that. No write may run beside it. */
  void flush() throws Exception;

  /** Merges everything into the last level, where the engine has a command for that. */
  default void compact() throws Exception {}

  /** What the engine says that it runs with. */
  SortedMap<String, String> effectiveOptions() throws Exception;
}
