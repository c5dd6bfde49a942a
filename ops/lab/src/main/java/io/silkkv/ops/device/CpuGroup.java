package io.silkkv.ops.device;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A control group that gives one process a quota of CPU time. Thread-safe. */
public final class CpuGroup extends ControllerGroup {
  /** A process that has used its quota stands still for the rest of this period. */
  private static final int PERIOD_MICROS = 20_000;

  /** The kernel takes no quota below a millisecond. */
  public static final int MIN_PERCENT = 100 * 1_000 / PERIOD_MICROS;

  /** Makes a group without a limit, where the process file system is mounted at a path. */
  public CpuGroup(Path proc, String name) {
    super(place(proc, "cpu", name, "overload-cpu"));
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
    add(pid);
  }
}
