package io.silkkv.ops.bench.engine;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.ops.bench.load.LoadTarget;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * A storage engine in this process that is loaded and looked into. Its methods here may be called
 * beside the load.
 */
interface MeasuredEngine extends LoadTarget {
  /**
   * Gives up to {@code limit} entries from {@code start} on to the sink, and returns their number.
   */
  int scan(byte[] start, int limit, BiConsumer<byte[], byte[]> sink) throws Exception;

  /** Bytes that wait to be flushed or compacted now. */
  long debtBytes() throws Exception;

  /** Whether no background work runs or waits, nor begins when nothing is written for a while. */
  boolean isSettled() throws Exception;

  /** Whether no background work runs or waits now. */
  default boolean isIdle() throws Exception {
    return isSettled();
  }

  /** What the device can do, measured with the limit in force; for systems that ask for it. */
  default void calibrate(DeviceBudget budget) {}

  /** Makes durable what is in memory, and waits for that. No write may run beside it. */
  void flush() throws Exception;

  /** Merges everything into the last level, where the engine has a command for that. */
  default void compact() throws Exception {}

  /** What the engine says that it runs with. */
  Map<String, String> facts();
}
