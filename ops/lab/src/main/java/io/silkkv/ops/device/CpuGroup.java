package io.silkkv.ops.device;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A control group that gives one process a quota of CPU time. Thread-safe. */
public final class CpuGroup implements AutoCloseable {
  /** A process that has used its quota stands still for the rest of this period. */
  private static final int PERIOD_MICROS = 20_000;

  /** The kernel takes no quota below a millisecond. */
  public static final int LEAST_PERCENT = 100 * 1_000 / PERIOD_MICROS;

  private final Path group;
  private final boolean versionOne;

  private CpuGroup(Path group, boolean versionOne) {
    this.group = group;
    this.versionOne = versionOne;
  }

  /**
   * Makes a group without a quota. In version 1 of control groups it lies below this process's own.
   *
   * @param proc where the process file system is mounted
   * @throws OpsException when this machine or this user cannot limit CPU time
   */
  public static CpuGroup create(Path proc, String name) {
    try {
      ControllerGroup made = ControllerGroup.create(proc, "cpu", name);
      return new CpuGroup(made.directory(), made.versionOne());
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "--overload-cpu: no control group can be made ("
              + e.getMessage()
              + "). Run as root, or leave --overload-cpu out",
          e);
    }
  }

  /** Moves a process in, with all its threads, and gives it so many percent of one CPU. */
  public void limit(long pid, int percent) throws IOException {
    long quota = (long) PERIOD_MICROS * percent / 100;
    if (versionOne) {
      Files.writeString(group.resolve("cpu.cfs_period_us"), Integer.toString(PERIOD_MICROS));
      Files.writeString(group.resolve("cpu.cfs_quota_us"), Long.toString(quota));
    } else {
      Files.writeString(group.resolve("cpu.max"), quota + " " + PERIOD_MICROS);
    }
    Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
  }

  @Override
  public String toString() {
    return group.toString();
  }

  /** Removes the group; its process must have ended. */
  @Override
  public void close() throws IOException {
    Files.deleteIfExists(group);
  }
}
