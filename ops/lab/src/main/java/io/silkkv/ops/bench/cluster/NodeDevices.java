package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.device.BlockDevice;
import io.silkkv.ops.device.ControlGroup;
import io.silkkv.ops.device.Leftovers;
import io.silkkv.ops.device.RamDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A device in memory for each member of a system, with a limit of its own. For one thread. */
final class NodeDevices {
  private static final Path MOUNTS = Path.of("/proc/mounts");

  private final List<ControlGroup> groups;

  private NodeDevices(List<ControlGroup> groups) {
    this.groups = groups;
  }

  /**
   * Mounts one at each member's data directory, without a limit.
   *
   * @param leftovers takes them away
   */
  static NodeDevices create(ClusterSystem system, long bytes, Leftovers leftovers)
      throws IOException, InterruptedException {
    List<ControlGroup> groups = new ArrayList<>();
    for (int member = 0; member < ClusterSystem.MEMBERS; member++) {
      Path data = system.dataDirectory(member);
      Path root = Files.createDirectories(Objects.requireNonNull(data.getParent()));
      RamDisk disk = RamDisk.measured(root, data);
      leftovers.add(
          "the RAM disk in " + root + " ('umount' its mounts and 'losetup --detach' its device)",
          disk::remove);
      disk.create(bytes);
      ControlGroup group =
          ControlGroup.create(
              Files.readAllLines(MOUNTS),
              "silkkv-bench-" + ProcessHandle.current().pid() + "-" + member,
              BlockDevice.of(data));
      leftovers.add("the control group " + group, group::close);
      groups.add(group);
    }
    return new NodeDevices(groups);
  }

  /** Holds the processes that run now to so many bytes per second of reads, and of writes. */
  void limit(ClusterSystem system, long bytesPerSecond) throws IOException {
    for (int member = 0; member < groups.size(); member++) {
      groups.get(member).add(system.pid(member));
      groups.get(member).limit(bytesPerSecond);
    }
  }

  /** A process that waits for its device does not die before it is served. */
  void lift() throws IOException {
    for (ControlGroup group : groups) {
      group.limit(0);
    }
  }
}
