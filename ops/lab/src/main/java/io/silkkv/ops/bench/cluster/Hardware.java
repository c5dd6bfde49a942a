package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.system.ClusterSystem;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What each member of a cluster runs on.
 *
 * @param roundTrip between members, which a proxy adds; null for no proxy, or that of the profile
 * @param cpuPercent a quota that {@link Machines#limitCpu} can set; 0 for none
 * @param busyThreads that compete with all members for CPU
 */
public record Hardware(
    Devices devices,
    @Nullable Duration roundTrip,
    ClusterSystem.Scale scale,
    int cpuPercent,
    int busyThreads) {
  /** This machine's disk, loopback, memory and CPUs. */
  public static final Hardware PLAIN =
      new Hardware(Devices.NONE, null, ClusterSystem.Scale.DEFAULTS, 0, 0);

  /** Of each disk beside the data, for logs. */
  private static final long SPARE_BYTES = 2L << 30;

  /** What a disk holds for each byte of values: logs, old versions and compactions. */
  private static final int SPACE_PER_BYTE = 4;

  /**
   * The disk of one member, in memory. Under the profile, it has its limits instead.
   *
   * @param bytes 0 to use this machine's
   * @param limit bytes per second that may be read, and written; 0 for a disk that can fail instead
   */
  public record Devices(long bytes, long limit) {
    public static final Devices NONE = new Devices(0, 0);

    /** One disk that no run of this load fills. */
    public static Devices ample(ClusterLoad load) {
      return new Devices(SPARE_BYTES + SPACE_PER_BYTE * load.dataBytes(), 0);
    }
  }

  public Hardware with(Devices others) {
    return new Hardware(others, roundTrip, scale, cpuPercent, busyThreads);
  }

  public Hardware behindProxy(Duration delay) {
    return new Hardware(devices, delay, scale, cpuPercent, busyThreads);
  }

  public Hardware withQuota(int percent) {
    return new Hardware(devices, roundTrip, scale, percent, busyThreads);
  }
}
