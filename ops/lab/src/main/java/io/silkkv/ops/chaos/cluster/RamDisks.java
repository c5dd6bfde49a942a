package io.silkkv.ops.chaos.cluster;

import io.silkkv.ops.device.RamDisk;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;

/**
 * Disks in memory as {@link Disks}.
 *
 * @param byNode a disk with a journal for each node; not copied, because the cluster fills it
 */
record RamDisks(Map<String, RamDisk> byNode) implements Disks {
  @Override
  public void fail(String node) throws InterruptedException {
    disk(node).cutPower();
  }

  @Override
  public void mend(String node) throws InterruptedException {
    disk(node).restorePower();
  }

  @Override
  public void stall(String node) throws IOException {
    disk(node).stall();
  }

  @Override
  public void throttle(String node, long pid, int requestsPerSecond) throws IOException {
    disk(node).throttle(pid, requestsPerSecond);
  }

  @Override
  public void restoreSpeed(String node) throws IOException {
    disk(node).restoreSpeed();
  }

  /** Before the nodes are killed: a process that waits for a stalled disk cannot end. */
  void restoreAllSpeeds() throws IOException {
    for (RamDisk disk : byNode.values()) {
      disk.restoreSpeed();
    }
  }

  private RamDisk disk(String node) {
    return Objects.requireNonNull(byNode.get(node), node);
  }
}
