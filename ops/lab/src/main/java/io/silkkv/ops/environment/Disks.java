package io.silkkv.ops.environment;

import java.io.IOException;

/** A disk of each node's own, which can fail. One thread at a time may use it for the same node. */
public interface Disks {
  /**
   * From now on every call to the disk fails, and nothing reaches it any more, not even what was
   * written before and not synced. The node's process is left alone.
   */
  void fail(String node) throws IOException, InterruptedException;

  /** The disk works again, with what had been synced. The node's process has ended before. */
  void mend(String node) throws IOException, InterruptedException;

  /** Every write waits until {@link #restoreSpeed}. */
  void stall(String node) throws IOException;

  /** Limits the node's process, which must not be in a container, until {@link #restoreSpeed}. */
  void throttle(String node, long pid, int requestsPerSecond) throws IOException;

  void restoreSpeed(String node) throws IOException;
}
