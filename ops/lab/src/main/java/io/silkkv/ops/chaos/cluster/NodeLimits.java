package io.silkkv.ops.chaos.cluster;

import java.io.IOException;

/** Limits on what the process of a node may use; they end with {@link #lift}. Thread-safe. */
public interface NodeLimits {
  /** At most this share of one processor, more than 0. */
  void cpu(String node, double share) throws IOException, InterruptedException;

  /** At most so many bytes per second written to and read from its disk. */
  void disk(String node, long bytesPerSecond) throws IOException, InterruptedException;

  /**
   * At most so many bytes of memory with the page cache; the kernel kills what needs more. For a
   * node that does not run: not every kernel takes away what is in use.
   */
  void memory(String node, long bytes) throws IOException, InterruptedException;

  /** Takes all limits of a node away. */
  void lift(String node) throws IOException, InterruptedException;
}
