package io.silkkv.ops.environment;

import io.silkkv.ops.device.RamDisk;
import io.silkkv.testkit.internal.network.TcpProxy;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The disks and the network of a cluster's nodes on this machine. Both are optional. One thread
 * adds them before the nodes start; then {@link Disks} says who may use them.
 */
public final class Hosts implements Disks, Closeable {
  private final @Nullable CloudProfile cloud;
  private final Map<String, RamDisk> disks = new LinkedHashMap<>();
  private @Nullable TcpProxy network;

  /**
   * @param cloud null for the conditions of this machine; else it needs disks and a network
   */
  public Hosts(@Nullable CloudProfile cloud) {
    this.cloud = cloud;
  }

  /**
   * Plans a disk in memory with a journal, which {@link #createDisks} makes.
   *
   * @param root for the disk's own files
   * @param data where it is mounted
   */
  public void addDisk(String node, Path root, Path data) {
    disks.put(
        node,
        cloud == null
            ? RamDisk.journaled(root, data)
            : RamDisk.cloud(root, data, cloud.fileSystem()));
  }

  /**
   * @param bytes of each; a disk takes memory only as it fills
   */
  public void createDisks(long bytes) throws IOException, InterruptedException {
    for (RamDisk disk : disks.values()) {
      Files.createDirectories(disk.root());
      disk.create(bytes);
    }
  }

  public boolean hasDisks() {
    return !disks.isEmpty();
  }

  /** Owns a proxy that knows the nodes by the same names as the disks. */
  public void addNetwork(TcpProxy proxy) {
    network = proxy;
  }

  public TcpProxy network() {
    return Objects.requireNonNull(network, "the nodes have no proxy");
  }

  /** Slows disks and network down to the profile, if there is one. */
  public void applyProfile() throws IOException {
    if (cloud != null) {
      CloudProfile.shape(network());
      for (Map.Entry<String, RamDisk> disk : disks.entrySet()) {
        cloud.limit(disk.getKey(), disk.getValue(), network());
      }
    }
  }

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

  /** Call it before the nodes are killed: a process that waits for a stalled disk cannot end. */
  public void restoreAllSpeeds() throws IOException {
    for (RamDisk disk : disks.values()) {
      disk.restoreSpeed();
    }
  }

  private RamDisk disk(String node) {
    return Objects.requireNonNull(disks.get(node), node);
  }

  /** Removes the network and the disks with their data. The nodes must have ended. */
  @Override
  public void close() throws IOException {
    if (network != null) {
      network.close();
    }
    for (RamDisk disk : disks.values()) {
      try {
        disk.remove();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException(
            "interrupted while the disk of "
                + disk.directory()
                + " was taken away; it is still there");
      }
    }
  }
}
