package io.silkkv.ops.chaos.cluster;

import io.silkkv.ops.device.RamDisk;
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

  private RamDisk disk(String node) {
    return Objects.requireNonNull(byNode.get(node), node);
  }
}
