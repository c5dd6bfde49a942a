package io.silkkv.raftsm.sim;

import io.silkkv.engine.testkit.MemFileSystem;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * What a simulated node has stored.
 *
 * @param label tells it from other disks
 * @param logs durable as soon as they are written, by group
 */
public record Disk(String label, MemFileSystem files, SortedMap<UUID, ModelLog> logs) {
  public static Disk blank(String label) {
    return new Disk(label, new MemFileSystem(), new TreeMap<>());
  }

  /** What is left after a power cut now. It shares nothing with this one. */
  public Disk afterPowerCut(RandomGenerator random) {
    return with(files.crashClone(random));
  }

  /** What the next process finds, if this one writes no file any more. */
  public Disk afterKill() {
    return with(files);
  }

  private Disk with(MemFileSystem left) {
    SortedMap<UUID, ModelLog> copies = new TreeMap<>();
    logs.forEach((group, log) -> copies.put(group, log.copy()));
    return new Disk(label, left, copies);
  }
}
