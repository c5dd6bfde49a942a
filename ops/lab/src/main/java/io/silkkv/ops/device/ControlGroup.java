package io.silkkv.ops.device;

import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A control group for one measured process, with a limit on what it reads from and writes to one
 * device. Version 1 of control groups is used where its {@code blkio} is mounted, else version 2.
 * Version 1 sees direct and synchronous I/O only: what the page cache writes back later belongs to
 * nobody. For one thread.
 */
public final class ControlGroup extends ControllerGroup {

  private final String device;

  private ControlGroup(Place place, String device) {
    super(place);
    this.device = device;
  }

  /**
   * Makes a group without a limit.
   *
   * @param mounts text of {@code /proc/mounts}
   * @param name name of the group; one of that name that is left from before is used
   * @throws OpsException when this machine or this user cannot limit devices
   */
  public static ControlGroup create(List<String> mounts, String name, BlockDevice device)
      throws IOException {
    Place root = find(mounts);
    try {
      if (!root.versionOne()) {
        // Children get the controller from their parent's list.
        Files.writeString(root.directory().resolve("cgroup.subtree_control"), "+io");
      }
      Path group = Files.createDirectories(root.directory().resolve(name));
      return new ControlGroup(new Place(group, root.versionOne()), device.number());
    } catch (FileSystemException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "device-limit: no control group can be made below "
              + root.directory()
              + " ("
              + e.getMessage()
              + "). Run as root, in a container with --privileged; or measure without a limit",
          e);
    }
  }

  /**
   * Bytes per second of an option's rate.
   *
   * @throws OpsException when it is no rate, or too low for a device
   */
  public static long rate(String option, String text) {
    long bytes = ByteSize.parseRate(option, text);
    if (bytes < 1 << 20) {
      throw new OpsException(
          ExitCode.BAD_INPUT, option + " is " + text + ", but must be at least 1MiB/s");
    }
    return bytes;
  }

  private static Place find(List<String> mounts) {
    Path unified = null;
    for (String line : mounts) {
      String[] fields = line.split(" ", -1);
      if (fields.length < 4) {
        continue;
      }
      if (fields[2].equals("cgroup") && List.of(fields[3].split(",", -1)).contains("blkio")) {
        return new Place(Path.of(fields[1]), true);
      }
      if (fields[2].equals("cgroup2") && hasIo(Path.of(fields[1]))) {
        unified = Path.of(fields[1]);
      }
    }
    if (unified == null) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "device-limit: neither blkio of control groups version 1 nor io of version 2 is mounted"
              + " here. Mount one, e.g. 'mount -t cgroup2 none /sys/fs/cgroup', or measure without a"
              + " limit");
    }
    return new Place(unified, false);
  }

  private static boolean hasIo(Path root) {
    try {
      String controllers = Files.readString(root.resolve("cgroup.controllers")).strip();
      return List.of(controllers.split(" ", -1)).contains("io");
    } catch (IOException e) {
      // A mount that cannot be read is one that cannot be used.
      return false;
    }
  }

  /**
   * Sets the limit for reads and for writes.
   *
   * @param bytesPerSecond each of them; 0 lifts the limit
   */
  public void limit(long bytesPerSecond) throws IOException {
    limit("bps", bytesPerSecond);
  }

  /** Sets the limit on read requests and on write requests; 0 lifts it. */
  public void limitRequests(long perSecond) throws IOException {
    limit("iops", perSecond);
  }

  private void limit(String unit, long perSecond) throws IOException {
    if (versionOne) {
      String line = device + " " + perSecond;
      Files.writeString(group.resolve("blkio.throttle.read_" + unit + "_device"), line);
      Files.writeString(group.resolve("blkio.throttle.write_" + unit + "_device"), line);
    } else {
      String value = unit + "=" + (perSecond == 0 ? "max" : Long.toString(perSecond));
      Files.writeString(group.resolve("io.max"), device + " r" + value + " w" + value);
    }
  }
}
